import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type ExistingMeshInputs,
  existingMeshProblems,
  type DetectedMesh,
  neededKinds,
  revisionEnding,
} from "../../../src/plan/mesh/existing-mesh.ts";
import { selects } from "../../../src/plan/objects/selector.ts";

const needs: ExistingMeshInputs = {
  mesh: { mode: "existing", trustDomain: "cluster.local" },
  services: { web: {} },
  namespaces: { mesh: "istio-system" },
};
const byInjection = { matchExpressions: [{ key: "istio-injection", operator: "In", values: ["enabled"] }] };
const byRevision = { matchExpressions: [{ key: "istio.io/rev", operator: "In", values: ["stable"] }] };
const service = (namespace: string) => ({ clientConfig: { service: { namespace, name: "istiod" } } });
const others = [
  // One that applies to every pod, and one that selects individual pods.
  { ...service("certificates"), namespaceSelector: {} },
  { ...service("istio-system"), objectSelector: { matchLabels: { "sidecar.istio.io/inject": "true" } } },
];
const found: DetectedMesh = {
  kinds: {
    "networking.istio.io/v1": ["DestinationRule", "Gateway", "ServiceEntry", "Sidecar", "VirtualService"],
    "security.istio.io/v1": ["AuthorizationPolicy", "PeerAuthentication", "RequestAuthentication"],
  },
  webhooks: [...others, { ...service("istio-system"), namespaceSelector: byInjection }],
  meshConfig: {},
  refusedImages: [],
};
const lines = (more: Partial<ExistingMeshInputs>, seen: Partial<DetectedMesh> = {}) =>
  existingMeshProblems({ ...needs, ...more }, { ...found, ...seen }).map(({ key, text }) => `${key} ${text}`);
const withRevision = { mesh: { ...needs.mesh, revision: "stable" } };

describe("an existing mesh", () => {
  test("is used if compatible, also with a revision or an external istiod", () => {
    expect(lines({})).toEqual([]);
    const webhooks = [{ ...service("istio-system"), namespaceSelector: byRevision }];
    expect(lines(withRevision, { webhooks })).toEqual([]);
    expect(lines({}, { webhooks: [{ namespaceSelector: byInjection }], meshConfig: undefined })).toEqual([]);
  });

  test.each<[string, Partial<ExistingMeshInputs>, Partial<DetectedMesh>, string[]]>([
    [
      "without its kinds, all of which are listed",
      {},
      { kinds: { "networking.istio.io/v1": ["VirtualService"] }, webhooks: [] },
      [
        'quorum:mesh.mode is "existing", but the cluster serves no DestinationRule, ServiceEntry, Sidecar of networking.istio.io/v1; install Istio 1.22 or newer, or set it to install',
        'quorum:mesh.mode is "existing", but the cluster serves no AuthorizationPolicy, PeerAuthentication of security.istio.io/v1; install Istio 1.22 or newer, or set it to install',
      ],
    ],
    [
      "without sidecar injection",
      {},
      { webhooks: others },
      [
        'quorum:mesh.mode is "existing", but no webhook of the cluster injects proxies in namespaces with istio-injection=enabled; set quorum:mesh.revision to a revision that `kubectl get mutatingwebhookconfigurations -L istio.io/rev` shows',
      ],
    ],
    [
      "without the revision",
      withRevision,
      {},
      [
        'quorum:mesh.revision is "stable", but no webhook of the cluster injects proxies in namespaces with istio.io/rev=stable; set quorum:mesh.revision to a revision that `kubectl get mutatingwebhookconfigurations -L istio.io/rev` shows',
      ],
    ],
    [
      "whose istiod is elsewhere, and whose accounts have another name",
      {},
      {
        webhooks: [{ ...service("mesh-root"), namespaceSelector: byInjection }],
        meshConfig: { trustDomain: "example.org" },
      },
      [
        'quorum:namespaces.mesh is "istio-system", but the istiod of the pods\' proxies is in mesh-root, to which their NetworkPolicies would not allow connections; set it to mesh-root',
        'quorum:mesh.trustDomain is "cluster.local", but the mesh\'s own is "example.org", so every declared call would be denied; set it to example.org',
      ],
    ],
    [
      "if admission rejects its unlisted proxy images",
      {},
      { refusedImages: ["docker.io/istio/proxyv2:1.24.1"] },
      [
        "quorum:mesh.proxyImages is missing, but the cluster's istiod injects the image docker.io/istio/proxyv2:1.24.1, which this stack's admission policies reject; set it to docker.io/istio/proxyv2:1.24.1",
      ],
    ],
    [
      "that has been upgraded since",
      { mesh: { ...needs.mesh, proxyImages: ["docker.io/istio/proxyv2:1.24.1"] } },
      { refusedImages: ["docker.io/istio/proxyv2:1.25.0"] },
      [
        "quorum:mesh.proxyImages is docker.io/istio/proxyv2:1.24.1, but the cluster's istiod injects the image docker.io/istio/proxyv2:1.25.0, which this stack's admission policies reject; add docker.io/istio/proxyv2:1.25.0",
      ],
    ],
    [
      "without the Gateway API that a route requires",
      { services: { web: { route: { api: "gateway" } } } },
      {},
      [
        'quorum:services.web.route.api is "gateway", but the cluster serves no HTTPRoute of gateway.networking.k8s.io/v1; install the Gateway API\'s definitions, or remove api',
      ],
    ],
  ])("is rejected %s", (_what, more, seen, expected) => {
    expect(lines(more, seen)).toEqual(expected);
  });

  test("a mesh that the stack installs needs only the kinds that it does not create, and no mesh needs none", () => {
    expect(neededKinds({ ...needs, mesh: { ...needs.mesh, mode: "install" } })).toEqual([]);
    const services = { web: { route: { api: "gateway" } } };
    expect(neededKinds({ ...needs, services, mesh: { ...needs.mesh, mode: "install" } })).toMatchObject([
      { apiVersion: "gateway.networking.k8s.io/v1", kinds: ["HTTPRoute"] },
    ]);
    expect(neededKinds({ ...needs, services, mesh: { ...needs.mesh, mode: "off" } })).toEqual([]);
  });
});

test("the webhook resolves a tag to its revision", () => {
  const webhook = (name: string) => ({
    clientConfig: { service: { namespace: "istio-system", name } },
    namespaceSelector: byRevision,
  });
  expect(revisionEnding(withRevision.mesh, [...others, webhook("istiod-1-24-1")])).toBe("-1-24-1");
  expect(revisionEnding(withRevision.mesh, [webhook("istiod")])).toBe("");
  expect(revisionEnding(withRevision.mesh, [webhook("injector")])).toBe("-stable");
  expect(revisionEnding(needs.mesh, [])).toBe("");
});

describe("a selector", () => {
  const labels = fc.dictionary(fc.constantFrom("a", "b"), fc.constantFrom("1", "2"), { maxKeys: 2 });
  test("gives opposite results for each operator and its negation", async () => {
    await fc.assert(
      fc.property(labels, fc.constantFrom("a", "b", "c"), (given, key) => {
        const by = (operator: string, values?: string[]) =>
          selects({ matchExpressions: [{ key, operator, ...(values && { values }) }] }, given);
        expect(by("Exists")).toBe(!by("DoesNotExist"));
        expect(by("In", ["1"])).toBe(!by("NotIn", ["1"]));
        expect(by("In", ["1", "2"])).toBe(by("Exists"));
        expect(selects({ matchLabels: { [key]: "1" } }, given)).toBe(by("In", ["1"]));
        expect(by("Gt", ["1"])).toBe(false);
        expect(selects(undefined, given)).toBe(true);
      }),
    );
  });
});
