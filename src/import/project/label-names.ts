/** A valid Kubernetes name that is similar to the given one. */
export function labelOf(name: string, length = 40): string {
  const label = name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+/, "")
    .slice(0, length)
    .replace(/-+$/, "");
  return label === "" ? "app" : label;
}
