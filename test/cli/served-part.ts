import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { object } from "../support/engine-objects.ts";

/** The Service of a monitoring component and its running pod `NAME-0`, to which a port can be forwarded. */
export function servedPart(name: string, port: number): KubeObject[] {
  const [namespace, labels] = ["monitoring", { app: name }];
  return [
    object("Service", name, { namespace, spec: { selector: labels, ports: [{ port }] } }),
    object("Pod", `${name}-0`, {
      namespace,
      metadata: { labels },
      spec: { containers: [{ name }] },
      status: { phase: "Running" },
    }),
  ];
}
