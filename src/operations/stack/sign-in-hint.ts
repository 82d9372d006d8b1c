/** The flags that select the same stack and cluster in another command. */
export function stackFlags({
  stack,
  context,
  configFile,
}: {
  readonly configFile?: string | undefined;
  readonly stack: string;
  readonly context?: string | undefined;
}): string {
  const file = configFile === undefined ? "" : ` --config-file ${configFile}`;
  return `--stack ${stack}${context === undefined ? "" : ` --context ${context}`}${file}`;
}

/** How to sign in to one of the stack's components; undefined if it needs no sign-in. */
export function signInHint(name: string, flags: string): string | undefined {
  if (name === "kiali") return "sign in with a token of the cluster";
  if (name === "headlamp") return `sign in with the token that this prints: npx quorum ui token ${flags}`;
  if (name === "grafana")
    return `sign in as admin, with the password that this prints: npx quorum ui password ${flags}`;
  return undefined;
}
