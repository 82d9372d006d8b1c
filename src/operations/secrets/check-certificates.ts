import { X509Certificate } from "node:crypto";
import type { Config } from "../../config/parse.ts";
import { hostnamesOf, redirectedHostnames, splitPem, tlsSecretName } from "../../plan/ingress/index.ts";
import { certificateFault } from "../../system/certificate-fault.ts";
import type { NewValue } from "./secret-input.ts";

/** @throws if a new `tls.certificate` has expired, or lacks a hostname of the services that use it */
export function checkNewCertificates(values: readonly NewValue[], config: Config): void {
  for (const {
    key,
    value,
    path: [, service = ""],
  } of values) {
    const own = config.services[service]?.ingress;
    if (own === undefined || !key.endsWith(".ingress.tls.certificate")) continue;
    const hostnames = Object.entries(config.services).flatMap(([name, { ingress }]) =>
      ingress?.tls !== undefined && tlsSecretName(name, ingress) === tlsSecretName(service, own)
        ? [...hostnamesOf(ingress), ...redirectedHostnames(name, config)]
        : [],
    );
    const fault = certificateFault(new X509Certificate(splitPem(value).chain ?? ""), [...new Set(hostnames)]);
    if (fault !== undefined)
      throw new Error(
        `the certificate in ${key} ${fault}, so it is not saved; set one that is valid for the service's hostnames`,
      );
  }
}
