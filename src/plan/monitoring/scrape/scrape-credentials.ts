/** Credentials of Prometheus: a user name and a password, or a token. */
export interface Credentials<Text = unknown> {
  readonly username?: string | undefined;
  readonly password?: Text | undefined;
  readonly bearerToken?: Text | undefined;
}

/** Their directory; Prometheus rereads them for each request. */
export const credentialsDirectory = "/etc/prometheus-credentials";

type Purpose = "scrape" | "remote-write";

/** Fields of a job or a remote write that point to its credentials. */
export function credentialFields(purpose: Purpose, name: string, { username, password, bearerToken }: Credentials) {
  const at = (kind: string) => `${credentialsDirectory}/${fileOf(purpose, name, kind)}`;
  return {
    ...(username !== undefined && {
      basic_auth: { username, ...(password !== undefined && { password_file: at("password") }) },
    }),
    ...(bearerToken !== undefined && { authorization: { credentials_file: at("token") } }),
  };
}

/** The files that those fields refer to, with their content. */
export function credentialFiles<Text>(
  purpose: Purpose,
  desired: readonly (Credentials<Text> & { readonly name: string })[],
): Record<string, Text> {
  const files = desired.flatMap(({ name, password, bearerToken }): [string, Text][] => [
    ...(password === undefined ? [] : [[fileOf(purpose, name, "password"), password] as [string, Text]]),
    ...(bearerToken === undefined ? [] : [[fileOf(purpose, name, "token"), bearerToken] as [string, Text]]),
  ]);
  return Object.fromEntries(files);
}

function fileOf(purpose: Purpose, name: string, kind: string): string {
  return `${purpose}-${name}-${kind}`;
}
