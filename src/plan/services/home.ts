/**
 * The application's home directory, derived from a mount inside it: `~/.ollama` of the image's own user is a volume at
 * /root/.ollama. Undefined if no home directory has a mount, or several do.
 *
 * @param paths all mount paths
 */
export function homeOf(paths: readonly string[]): string | undefined {
  const homes = paths.flatMap((path) => /^(\/root(?=\/|$)|\/home\/[^/]+(?=\/\.|$))/.exec(path)?.[1] ?? []);
  return new Set(homes).size === 1 ? homes[0] : undefined;
}
