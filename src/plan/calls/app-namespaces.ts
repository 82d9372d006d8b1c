import type { Place } from "./peers.ts";

/**
 * Pod Security Standards level of a namespace.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/
 */
export type PodSecurityLevel = "restricted" | "baseline" | "privileged";

/** Settings of a service, job, manifest or chart that determine the namespace of its pods. */
export interface SecuredPods {
  /** Pod Security level. @default restricted */
  readonly podSecurity?: PodSecurityLevel | undefined;
}

/** Namespaces of services and jobs, by Pod Security level: a namespace has one level for all of its pods. */
export const appPlaces = {
  restricted: "apps",
  baseline: "appsBaseline",
  privileged: "appsPrivileged",
} as const satisfies Readonly<Record<PodSecurityLevel, Place>>;

export type AppPlace = (typeof appPlaces)[PodSecurityLevel];

export function placeOf({ podSecurity = "restricted" }: SecuredPods): AppPlace {
  return appPlaces[podSecurity];
}

export function isAppPlace(place: Place): place is AppPlace {
  return (Object.values(appPlaces) as readonly Place[]).includes(place);
}

/** The services or jobs whose pods are in the given namespace. */
export function inPlace<One extends SecuredPods>(
  all: Readonly<Record<string, One>>,
  place: Place,
): Record<string, One> {
  return Object.fromEntries(Object.entries(all).filter(([, one]) => placeOf(one) === place));
}
