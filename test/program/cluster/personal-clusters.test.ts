import { expect, test } from "vitest";
import { refuseOtherCluster } from "../../../src/program/cluster/cluster-identity.ts";
import { readCluster } from "../../../src/program/cluster/read-cluster.ts";
import { monitoredNamespaces, type ReadApiPath } from "../../../src/program/cluster/scrape-targets.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { stackSections } from "../../support/stack-sections.ts";

const read = (async (path: string) =>
  path === "/api/v1/namespaces/kube-system" ? { metadata: { uid: "second" } } : undefined) as ReadApiPath;
const warn = (): void => undefined;

test.each(["orbstack", "rancher-desktop", "colima", "colima-work"])(
  "each developer has their own %s",
  async (context) => {
    const controlPlane = { mode: "existing", context };
    await refuseOtherCluster(read, { controlPlane, cluster: { id: "first" } }, "dev", warn);
    const namespaces = monitoredNamespaces(parseConfig(stackSections("dev")));
    expect((await readCluster(read, "dev", namespaces, { controlPlane, warn })).record.id).toBeUndefined();
  },
);
