import { z } from "zod";
import type { ContainerFields, PodFields } from "../../../components/types/kubernetes-fields.ts";
import { asMapping } from "./shapes.ts";

const types = new WeakMap<z.ZodType, string>();

/** The Kubernetes type whose fields a schema accepts; undefined for any other schema. */
export const kubernetesTypeOf = (schema: z.ZodType) => types.get(schema);

/** Any fields of a Kubernetes type. They are validated together with quorum's short keys: see `podProblems`. */
function fieldsOf<Fields>(type: string, name: string): z.ZodType<Fields> {
  const schema = z.record(z.string(), z.unknown(), { error: `a mapping of the fields of ${name}; ${asMapping}` });
  types.set(schema, type);
  return schema as unknown as z.ZodType<Fields>;
}

/** Kubernetes' own fields, for both services and jobs. */
export const podFields = {
  pod: fieldsOf<PodFields>("core.v1.PodSpec", "PodSpec")
    .optional()
    .describe(
      "Any field of Kubernetes' PodSpec, merged over the fields that the other keys generate: see [docs/apps/kubernetes-fields.md](docs/apps/kubernetes-fields.md). An added container without `image` runs the service's own program.",
    ),
  container: fieldsOf<ContainerFields>("core.v1.Container", "Container")
    .optional()
    .describe("Any field of Kubernetes' Container, merged over the container that runs the program."),
};
