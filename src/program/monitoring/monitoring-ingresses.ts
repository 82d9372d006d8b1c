import { SignInProxy } from "../../../components/monitoring/sign-in-proxy.ts";
import {
  insideUrl,
  isServer,
  otlpPath,
  partPriorityClass,
  parts,
  partsBehindSignIn,
  partsWithIngress,
  partTls,
  ports,
  type ProxiedPart,
  serviceOf,
  signInProxy,
} from "../../plan/catalog/index.ts";
import { stackUrls } from "../../plan/urls/index.ts";
import { sharedCertificates } from "../../plan/ingress/index.ts";
import { certificate } from "../../../components/platform/certificate.ts";
import type { IngressController } from "../../../components/platform/ingress-controller.ts";
import { ServiceIngress } from "../../../components/workload/ingress.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

/** Ingresses of the monitoring's components, with a sign-in proxy for those without authentication. */
export function createIngresses(
  context: StackContext,
  platform: Platform,
  controller: IngressController | undefined,
): void {
  const { config, provider } = context;
  const { monitoring, ingress } = config;
  const proxied: readonly string[] = createProxies(context, platform);
  const addresses = partsWithIngress(monitoring).flatMap((part) => {
    const { ingress: address } = monitoring[part];
    return address === undefined ? [] : [{ part, address }];
  });
  const shared = sharedCertificates(
    Object.fromEntries(
      addresses.map(({ part, address }) => [serviceOf(part), { ingress: { ...address, path: "/", api: "Ingress" } }]),
    ),
  );
  for (const { hostnames, ...item } of shared)
    certificate(
      `monitoring-${item.secretName}`,
      { ...item, dnsNames: hostnames, namespace: platform.nameOf("monitoring") },
      { provider },
    );
  const secrets = shared.map(({ secretName }) => secretName);
  for (const { part, address } of addresses) {
    const { tls } = address;
    const behind = proxied.includes(part);
    const service = serviceOf(part);
    new ServiceIngress(
      `monitoring-${service}`,
      {
        ...address,
        tls: tls && withoutShared({ ...tls, secretName: tls.secretName ?? `${service}-tls` }, secrets),
        path: "/",
        api: "Ingress",
        namespace: platform.nameOf("monitoring"),
        serviceName: behind ? signInProxy(part).app : service,
        port: behind ? ports.signInProxy : parts[part].port,
        className: ingress.migrateFrom ?? controller?.className ?? ingress.className,
        nextClassName: ingress.migrateFrom === undefined ? undefined : controller?.className,
      },
      { provider },
    );
  }
}

/** TLS settings of an Ingress without the issuer, if its certificate is shared and already exists. */
function withoutShared<Tls extends { readonly secretName: string }>(tls: Tls, shared: readonly string[]) {
  return shared.includes(tls.secretName) ? { ...tls, issuer: undefined } : tls;
}

/** @returns the components that have a sign-in proxy */
function createProxies({ config, provider, images }: StackContext, platform: Platform): ProxiedPart[] {
  const { signIn } = config.monitoring;
  if (signIn === undefined) return [];
  const urls = stackUrls(config);
  const parts = partsBehindSignIn(config.monitoring);
  for (const part of parts) {
    const url = urls[part];
    if (url === undefined) throw new Error(`${part} has a sign-in proxy, but no hostname; set its ingress`);
    new SignInProxy(
      signInProxy(part).app,
      {
        namespace: platform.withSecrets("monitoring"),
        image: images.thirdParty("oauth2-proxy"),
        signIn,
        replicas: signIn.replicas,
        upstream: insideUrl(part, config.monitoring.tls !== undefined),
        tls: isServer(part) ? partTls("signInProxy", config.monitoring) : undefined,
        url,
        refusedPaths: part === "prometheus" && config.monitoring.prometheus.otlpReceiver ? [otlpPath] : [],
        priorityClassName: partPriorityClass(config.platform),
      },
      { provider },
    );
  }
  return parts;
}
