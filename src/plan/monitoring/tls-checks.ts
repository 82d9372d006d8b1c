import { type Problem, problemAt } from "../util/index.ts";
import {
  hasPassword,
  hasServer,
  proxiedParts,
  reachedParts,
  type TlsInputs,
  tlsSecretNames,
} from "../catalog/index.ts";

interface Entered {
  readonly enabled: boolean;
  readonly ingress?: { readonly tls?: { readonly secretName?: string | undefined } | undefined } | undefined;
}

/** The part of the monitoring that is checked here. */
export type TlsOptions = TlsInputs["monitoring"] & Readonly<Record<(typeof reachedParts)[number], Entered>>;

const key = "quorum:monitoring";

/** Settings that conflict with `tls`. */
export function tlsProblems(monitoring: TlsOptions): Problem[] {
  if (monitoring.tls === undefined) return [];
  const problems: Problem[] = [];
  if (!hasServer(monitoring)) {
    problems.push(
      problemAt(`${key}.tls`, {
        value: "set",
        rule: "the stack has no monitoring component that needs a certificate",
        fix: "enable one, or remove it",
      }),
    );
  }
  for (const part of reachedParts) {
    const { enabled, ingress } = monitoring[part];
    if (!enabled || ingress === undefined) continue;
    const isProxied = monitoring.signIn !== undefined && !hasPassword(ingress);
    // Zipkin and, behind an ingress, Grafana serve plain HTTP.
    const direct = proxiedParts.some((name) => name === part) && part !== "zipkin" && !isProxied;
    if (direct) {
      problems.push(
        problemAt(`${key}.${part}.ingress`, {
          value: "set",
          rule: `with ${key}.tls ${part} requires TLS, which ingress controllers do not use for it`,
          fix: `set ${key}.signIn, whose proxy verifies its certificate, or remove one of the two`,
        }),
      );
    }
    const { secretName } = ingress.tls ?? {};
    if (secretName !== undefined && tlsSecretNames.includes(secretName)) {
      problems.push(
        problemAt(`${key}.${part}.ingress.tls.secretName`, {
          value: secretName,
          rule: `that Secret has a certificate of ${key}.tls`,
          fix: "set another name",
        }),
      );
    }
  }
  return problems;
}
