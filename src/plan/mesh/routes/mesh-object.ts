/** An object of the mesh, before its namespace exists. */
export interface MeshObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Its owner, as the label `app`. */
  readonly app?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec: Readonly<Record<string, unknown>>;
}

export const networking = "networking.istio.io/v1";
export const security = "security.istio.io/v1";
export const gatewayApi = "gateway.networking.k8s.io/v1";

/**
 * Maximum number of digits of a number in the Gateway API's durations.
 *
 * @see https://gateway-api.sigs.k8s.io/geps/gep-2257/
 */
const maxDigits = 5;

/** A duration in the format of Istio and the Gateway API. */
export function seconds(millis: number): string {
  const totalWeight = Math.floor(millis / 1000);
  if (millis % 1000 === 0) return `${totalWeight}s`;
  return String(millis).length <= maxDigits ? `${millis}ms` : `${totalWeight}s${millis % 1000}ms`;
}
