/** Directory of the files that Alertmanager reads credentials from, so that its configuration has none. */
export const credentialsDirectory = "/etc/alertmanager-credentials";

interface WithCredentials<Text> {
  readonly receivers: Readonly<
    Record<
      string,
      {
        readonly webhook?: { readonly url: Text; readonly bearerToken?: Text | undefined } | undefined;
        readonly email?: { readonly username?: string | undefined; readonly password?: Text | undefined } | undefined;
        readonly slack?: { readonly apiUrl: Text } | undefined;
        readonly pagerduty?: { readonly routingKey: Text } | undefined;
      }
    >
  >;
  readonly deadMansSwitch?: { readonly url: Text } | undefined;
}

type Kind = "webhook-url" | "webhook-token" | "email-password" | "slack-url" | "pagerduty-key";

const fileName = (receiver: string, kind: Kind) => `${receiver}.${kind}`;

/** Path of the file with a credential of a receiver. */
export const credentialPath = (receiver: string, kind: Kind): string =>
  `${credentialsDirectory}/${fileName(receiver, kind)}`;

/** The user's receivers have lower-case names. */
export const deadMansSwitch = "DeadMansSwitch";

/** The content of each file. URLs are credentials too: those of Slack and of most webhooks have a token in their path. */
export function alertmanagerCredentials<Text>(settings: WithCredentials<Text>): Record<string, Text> {
  const { receivers, deadMansSwitch: heartbeat } = settings;
  const files = Object.entries(receivers).flatMap(([name, { webhook, email, slack, pagerduty }]) => {
    const strings: [Kind, Text | undefined][] = [
      ["webhook-url", webhook?.url],
      ["webhook-token", webhook?.bearerToken],
      ["email-password", email?.username === undefined ? undefined : email.password],
      ["slack-url", slack?.apiUrl],
      ["pagerduty-key", pagerduty?.routingKey],
    ];
    return strings.flatMap(([kind, text]) => (text === undefined ? [] : [[fileName(name, kind), text] as const]));
  });
  const switchFile = heartbeat === undefined ? [] : [[fileName(deadMansSwitch, "webhook-url"), heartbeat.url] as const];
  return Object.fromEntries([...switchFile, ...files]);
}
