import { type ChartObject, describe } from "../objects/index.ts";
import { type Problem, problemAt } from "../util/index.ts";
import { ignoredProtection, usesTraefik } from "../ingress/index.ts";
import { type ManifestSource, objectsOf, withIngressClass } from "../calls/index.ts";

/** Settings of a configuration that determine which controller serves an Ingress. */
export interface ControllerSettings {
  readonly controller: string;
  readonly className?: string | undefined;
}

/** Ingress annotations that protect nothing, because the stack's own Traefik serves the Ingress. */
export function annotationProblems(source: ManifestSource, ingress: ControllerSettings): Problem[] {
  if (!usesTraefik(ingress)) return [];
  const own = ingress.className ?? "traefik";
  return objectsOf(source)
    .filter((object) => object.kind === "Ingress" && classOf(withIngressClass(object, own)) === own)
    .flatMap((object) =>
      ignoredProtection("annotation", { api: "Ingress", annotations: object.metadata.annotations }).map(
        ({ key, text }) => problemAt(source.key, `has ${describe(object)}, whose ${key.replace(".", " ")} ${text}`),
      ),
    );
}

function classOf({ spec }: ChartObject): unknown {
  return (spec as { readonly ingressClassName?: string } | undefined)?.ingressClassName;
}
