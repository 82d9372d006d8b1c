import { expect, it } from "vitest";
import { type HintedIngresses, ingressHints } from "../../../src/plan/ingress/ingress-hints.ts";

const hinted = (service: object, ingress: object, own: object) =>
  ingressHints({
    services: { shop: { ingress: { api: "Ingress", ...own }, ...service } },
    ingress: { controller: "existing", gateway: {}, ...ingress },
  } satisfies HintedIngresses);

it.each([
  ["traefik, with a cookie", { affinitySeconds: 60 }, { controller: "traefik" }, {}, []],
  ["the mesh", { affinitySeconds: 60 }, { controller: "istio" }, { api: "HTTPRoute" }, []],
  [
    "a route",
    { affinitySeconds: 60 },
    { controller: "traefik" },
    { api: "HTTPRoute" },
    [/^quorum:services\.shop\.aff.*use api: Ingress/],
  ],
  [
    "a controller of any kind",
    { affinitySeconds: 60 },
    { controller: "existing" },
    {},
    [/quorum:ingress\.annotations to nginx/],
  ],
  [
    "a controller that supports nginx's annotations",
    { affinitySeconds: 60 },
    { controller: "existing", annotations: "nginx" },
    {},
    [],
  ],
  [
    "an existing Gateway",
    {},
    { controller: "existing" },
    { api: "HTTPRoute", tls: {} },
    [/set its listeners in quorum:ingress\.gateway\.listeners/],
  ],
  ["its listeners", {}, { controller: "existing", gateway: { listeners: {} } }, { api: "HTTPRoute", tls: {} }, []],
])("hints at %s", (_, service, ingress, own, expected) => {
  const hints = hinted(service, ingress, own);
  expect(hints).toHaveLength(expected.length);
  expected.forEach((pattern, index) => expect(hints[index]).toMatch(pattern));
});
