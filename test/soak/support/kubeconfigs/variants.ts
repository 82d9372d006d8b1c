import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { stringify } from "yaml";
import { temporaryDirectory } from "../../../support/temporary-files.ts";
import {
  type ApiServer,
  hiddenHost,
  serverName,
  startGateway,
  startHttpProxy,
  startRelay,
  startSocksProxy,
} from "./gateways.ts";

export interface Access extends ApiServer {
  /** An administrator's token, certificate and key. */
  readonly token: string;
  readonly certificate: string;
  readonly key: string;
  /** The token of an account that may only impersonate. */
  readonly impersonator: string;
}

export interface Variant {
  /** Fields that replace those of a plain kubeconfig. */
  readonly cluster?: object;
  readonly user?: object;
  /** Files beside the kubeconfig. Each is executable. */
  readonly files?: Readonly<Record<string, string>>;
  /** Kubeconfigs among them that come before it in KUBECONFIG. */
  readonly mergedWith?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly needsTerminal?: boolean;
}

export const context = "team";
const apiVersion = "client.authentication.k8s.io/v1";
const credential = (status: object): string => JSON.stringify({ apiVersion, kind: "ExecCredential", status });
const hidden = { server: `https://${hiddenHost}`, "tls-server-name": serverName };

export const variants: Readonly<Record<string, (access: Access) => Variant | Promise<Variant>>> = {
  "a token": () => ({}),
  "files at relative paths": ({ ca, certificate, key }) => ({
    cluster: { "certificate-authority-data": undefined, "certificate-authority": "ca.crt" },
    user: { "client-certificate": "me.crt", "client-key": "me.key" },
    files: { "ca.crt": ca, "me.crt": certificate, "me.key": key },
  }),
  "merged files, of which the first counts": ({ token }) => ({
    user: { token: "outdated" },
    files: { users: stringify({ users: [{ name: "me", user: { token } }] }) },
    mergedWith: ["missing", "users"],
  }),
  "a token file": ({ token }) => ({ user: { tokenFile: "token" }, files: { token: `${token}\n` } }),
  impersonation: ({ impersonator }) => ({
    user: { token: impersonator, as: "deployer", "as-groups": ["system:masters"] },
  }),
  "an auth-provider": ({ token }) => {
    const config = { "idp-issuer-url": "https://idp.invalid", "client-id": "team", "id-token": token };
    return { user: { "auth-provider": { name: "oidc", config } } };
  },
  "a plugin at a relative path, with its variables and the cluster's address": ({ host, certificate, key }) => {
    const env = [{ name: "CREDENTIAL", value: credential({ clientCertificateData: certificate, clientKeyData: key }) }];
    return {
      user: { exec: { apiVersion, command: "./login", env, provideClusterInfo: true, interactiveMode: "Never" } },
      files: { login: `#!/bin/bash\n[[ $KUBERNETES_EXEC_INFO = *${host}* ]] && printf %s "$CREDENTIAL"\n` },
    };
  },
  // As kubelogin does, it keeps the login for later calls.
  "a plugin that asks on the terminal": ({ token }) => ({
    user: { exec: { apiVersion, command: "./login", interactiveMode: "IfAvailable" } },
    files: {
      login: `#!/bin/bash -e
exec 9>"$0.lock"; flock 9
[ -e "$0.done" ] || { echo 'Password:' >/dev/tty; read -r answer </dev/tty; [ "$answer" = sesame ]; touch "$0.done"; }
echo '${credential({ token })}'\n`,
    },
    needsTerminal: true,
  }),
  "tls-server-name": async (api) => ({
    cluster: { server: await startRelay(api), "tls-server-name": serverName },
  }),
  "insecure-skip-tls-verify": () => ({
    cluster: { "certificate-authority-data": undefined, "insecure-skip-tls-verify": true },
  }),
  "proxy-url": async (api) => ({ cluster: { ...hidden, "proxy-url": await startHttpProxy(api) } }),
  "proxy-url with SOCKS": async (api) => ({ cluster: { ...hidden, "proxy-url": await startSocksProxy(api) } }),
  HTTPS_PROXY: async (api) => ({ cluster: hidden, env: { HTTPS_PROXY: await startHttpProxy(api) } }),
  "a gateway with a path, without HTTP/2": async (api) => ({
    cluster: await startGateway(api, { path: "/k8s/clusters/c-1" }),
  }),
  "a gateway without WebSockets": async (api) => ({ cluster: await startGateway(api, { hasWebSockets: false }) }),
};

/** Writes a variant's files. @returns the variables that select it */
export function writeKubeconfig({ host, port, ca, token }: Access, variant: Variant): Record<string, string> {
  const { user = { token }, mergedWith = [] } = variant;
  const cluster = { server: `https://${host}:${port}`, "certificate-authority-data": btoa(ca), ...variant.cluster };
  const config = stringify({
    ...{ apiVersion: "v1", kind: "Config", "current-context": context },
    clusters: [{ name: "shared", cluster }],
    users: [{ name: "me", user }],
    contexts: [{ name: context, context: { cluster: "shared", user: "me" } }],
  });
  const directory = temporaryDirectory();
  for (const [name, text] of Object.entries({ ...variant.files, config }))
    writeFileSync(join(directory, name), text, { mode: 0o700 });
  return { KUBECONFIG: [...mergedWith, "config"].map((name) => join(directory, name)).join(delimiter), ...variant.env };
}
