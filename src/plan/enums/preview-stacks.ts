/** The names of stacks in prepared namespaces. If any name were allowed, `${stack}.example.com` would include shop.example.com. */
export const previewStackPattern = "[pm]r-[0-9][a-z0-9-]*";
