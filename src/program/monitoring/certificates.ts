import { planCertificates } from "../../plan/catalog/index.ts";
import { certificate } from "../../../components/platform/certificate.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

/** Certificates for TLS between the components, and for services that send traces to the gateway. */
export function createCertificates({ config, provider }: StackContext, platform: Platform): void {
  const { tls } = config.monitoring;
  if (tls === undefined) return;
  for (const { place, ...planned } of planCertificates(config)) {
    certificate(
      `certificate-${place}-${planned.secretName}`,
      { ...planned, issuer: tls.issuer, namespace: platform.nameOf(place) },
      { provider },
    );
  }
}
