import { expose, ingressAddress } from "./services.ts";
import { cpu, memory, volumeSize } from "./quantities.ts";
import { flag, text } from "./shapes.ts";

export const cpuMillis = ({ cpuMillis: given }: { readonly cpuMillis: number }) =>
  cpu(1, 256_000, given)
    .default(given)
    .describe("CPU request in millicores. On your own servers, the default can be lower.");
/** For components that are sized by the cluster, the default is the minimum. */
export const memoryMiB = (min: number, { memoryMiB: given }: { readonly memoryMiB: number }) =>
  memory(min, 4_194_304, given)
    .default(given)
    .describe("Memory request and limit in MiB. On your own servers, the default request can be lower.");
export const storageGiB = ({ storageGiB: given }: { readonly storageGiB: number }) =>
  volumeSize(1, 65_536, given).default(given).describe("Size of each volume in GiB.");
export const enabled = flag()
  .optional()
  .describe("Whether the stack has this component. Default: true with platform owned and Prometheus.");
export const enabledForAlerts = enabled.describe(
  "Whether the stack has this component. Default: true with Prometheus; with platform shared, only if there is a receiver of alerts.",
);
export const secret = text("a secret", "one set with `npx quorum secret set`", /^\S[^\n]*$/, 65_536);
export const certificate = text(
  "a certificate in PEM form",
  "-----BEGIN CERTIFICATE-----…",
  /^-----BEGIN CERTIFICATE-----\n[\s\S]*-----END CERTIFICATE-----\s*$/,
  65_536,
);
export const httpUrl = text(
  "an http or https URL",
  "https://alerts.example.com/hook",
  /^https?:\/\/\S+$|^unset:/,
  2048,
);
export const file = text(
  "a file of this project",
  "rules/shop.yaml",
  /^(?!\/)(?!.*\.\.)[\p{L}\p{M}\p{N}_./* -]+$/u,
  255,
);

/**
 * User access to a component: by its own port, or through the ingress controller, which requires signing in to
 * components without authentication.
 */
export const reached = {
  expose: expose.optional().describe("Exposes it outside the cluster with a Service of type LoadBalancer."),
  ingress: ingressAddress.optional().describe("Exposes it through the ingress controller."),
};
