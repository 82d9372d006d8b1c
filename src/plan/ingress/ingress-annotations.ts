import { type Problem, problemAt } from "../util/index.ts";
import {
  basicAuthAnnotations,
  ingressPath,
  type IngressSettings,
  issuerAnnotations,
  protocolAnnotations,
} from "./ingress.ts";

/** Settings of a service that determine the annotations of its Ingress. */
export interface AnnotatedService {
  readonly protocol?: string | undefined;
  readonly ingress: IngressSettings;
}

/** For the engine: a controller may report its address only much later, and nothing waits for it. */
export const skipAwait = { "pulumi.com/skipAwait": "true" };
/** The predecessor of `spec.ingressClassName`; the API server rejects both together. */
const oldClass = "kubernetes.io/ingress.class";

/**
 * Annotations of a service's Ingress that the user must not set, as the stack sets them.
 *
 * @param service such as `quorum:services.shop`
 * @param pattern whether paths of its hostname are regular expressions
 */
export function annotationProblems(service: string, item: AnnotatedService, pattern: boolean): Problem[] {
  const { ingress, protocol } = item;
  const { annotations = {}, basicAuth, tls } = ingress;
  const key = `${service}.ingress`;
  const rewritten = ingress.api === "Ingress" ? ingressPath(ingress, pattern).annotations : {};
  const taken: readonly (readonly [object, fix: string])[] = [
    [
      rewritten,
      ingress.rewritePath === undefined
        ? "another service of that hostname has rewritePath"
        : `${key}.rewritePath sets it`,
    ],
    [basicAuth === undefined ? {} : basicAuthAnnotations("", ""), `${key}.basicAuth sets it`],
    [protocolAnnotations(protocol), `${service}.protocol sets it`],
    [issuerAnnotations(tls?.issuer), `${key}.tls.issuer sets it`],
    [skipAwait, "it is reserved for the engine"],
    [{ [oldClass]: "" }, "quorum:ingress.className sets it"],
  ];
  return Object.keys(annotations).flatMap((name): Problem[] => {
    const found = taken.find(([own]) => Object.hasOwn(own, name));
    if (found === undefined) return [];
    return [problemAt(`${key}.annotations.${name}`, { value: "set", rule: found[1], fix: "remove it" })];
  });
}
