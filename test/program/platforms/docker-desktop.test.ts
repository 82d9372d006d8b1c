import { expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { withBalancedUrls } from "../../../src/operations/deploy/access-hints.ts";
import { clusterWarnings } from "../../../src/plan/cluster/index.ts";
import { recordOf, sheetOf, stack } from "./sheets.ts";

const kind = sheetOf("kind");
const records = {
  desktop: await recordOf({
    ...kind,
    node: { ...kind.node, providerID: "kind://docker/desktop/desktop-control-plane" },
  }),
  kind: await recordOf(kind),
  no: undefined,
};

it.each([
  ["docker-desktop", "desktop", "localhost"],
  ["docker-desktop", "kind", "localhost"],
  ["docker-desktop", "no", "localhost"],
  ["renamed", "desktop", "localhost"],
  ["kind-desktop", "desktop", "172.18.0.5"],
  ["kind-kind", "kind", "172.18.0.5"],
] as const)("context %s with %s record has its URLs at %s", async (context, record, host) => {
  const services = { web: { image: "nginx:1.29", expose: { port: 8080 } } };
  const config = parseConfig(
    { ...stack, services, controlPlane: { mode: "existing", context } },
    { cluster: records[record] },
  );
  const status = { loadBalancer: { ingress: [{ ip: "172.18.0.5" }] } };
  const kubectl = {
    get: () => Promise.resolve([{ apiVersion: "v1", kind: "Service", metadata: { name: "web" }, status }]),
  };
  const { urls } = await withBalancedUrls({}, config, "dev", kubectl, () => undefined);
  expect(urls).toMatchObject({ web: `http://${host}:8080` });
  expect(clusterWarnings(config).join().includes("Cloud Provider KIND")).toBe(host !== "localhost");
});
