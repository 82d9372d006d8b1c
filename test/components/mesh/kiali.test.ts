import { expect, it } from "vitest";
import { Kiali } from "../../../components/mesh/kiali.ts";
import { record } from "../../support/recorder.ts";

it.each([true, false])("Kiali can connect only to istiod's pods (preview %s)", async (preview) => {
  const recording = await record(
    () =>
      void new Kiali("kiali", {
        stack: "test",
        namespace: "monitoring",
        namespaces: { mesh: "istio-system", monitoring: "monitoring" },
        shown: ["apps"],
        tls: false,
        image: "quay.io/kiali/kiali:v2.27.0",
      }),
    { preview },
  );
  const rules = (type: string) => recording.ofType(type).map(({ inputs }) => inputs as { readonly rules: unknown[] });
  const forwards = { apiGroups: [""], resources: ["pods/portforward"], verbs: ["create"] };
  expect(rules(":Role")).toMatchObject([{ metadata: { namespace: "istio-system" }, rules: [forwards] }]);
  expect(JSON.stringify(rules(":ClusterRole"))).not.toContain("portforward");
  expect(recording.get("kiali-istiod-binding").inputs).toMatchObject({
    metadata: { namespace: "istio-system" },
    roleRef: { kind: "Role", name: "quorum-kiali" },
    subjects: [{ kind: "ServiceAccount", name: "kiali", namespace: "monitoring" }],
  });
});
