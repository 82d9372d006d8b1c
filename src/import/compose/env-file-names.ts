/** Whether an env file's path assigns it to a stack, as `.env.production` or `envs/staging/web.env` does. */
export function isNamedFor(stack: string, path: string): boolean {
  const names = stack.startsWith("prod") ? [stack, "prod", "production"] : [stack];
  const words = (text: string): string => `.${text.replace(/[/_-]/g, ".")}.`;
  return names.some((name) => words(path).includes(words(name))) && !words(path).includes(".local.");
}
