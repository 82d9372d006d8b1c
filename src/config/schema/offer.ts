import { dnsName, label, mapping, text } from "./shapes.ts";

const namespace = (example: string) => label("a namespace", example).describe("Its namespace.");

/** What the stack that owns a cluster runs for the other stacks there, its tenants. */
export const offerSchema = mapping({
  stack: text("the name of a stack", "prod", /^[\w.-]+$/).describe("The stack that owns the cluster."),
  owner: label("an owner's ID", "shop-3f9a1c", 40).optional().describe("`quorum:owner` of its repository."),
  ingress: mapping({
    namespace: namespace("ingress"),
    className: text("the name of an IngressClass", "traefik", dnsName, 253).describe("Its IngressClass."),
    issuer: label("the name of a ClusterIssuer", "letsencrypt").optional().describe("Its ClusterIssuer."),
  })
    .optional()
    .describe("Its Traefik."),
  registry: mapping({ namespace: namespace("registry") })
    .optional()
    .describe("Its registry for built images."),
});
