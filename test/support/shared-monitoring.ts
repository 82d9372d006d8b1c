import { parseConfig } from "../../src/config/parse.ts";
import { clusterRecordSchema } from "../../src/config/schema/cluster-record.ts";
import { tenantSections } from "../../src/import/stack/tenant-sections.ts";
import { merge } from "../../src/plan/objects/index.ts";
import { type Offer, planOffer } from "../../src/plan/platform/index.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "./run-program.ts";
import type { Sections } from "./stack-sections.ts";

const app = (name: string) => ({
  edition: 4,
  controlPlane: { mode: "existing", context: "none" },
  images: { registry: "registry.example.com", digests: "allowed" },
  services: {
    web: { image: "nginx:1.29", port: 8080, ingress: { hostname: `${name}.example.com` } },
    db: {
      image: "postgres:18",
      secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
      volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 10, backup: true } },
    },
  },
  security: { generatedSecrets: { db: {} } },
  backup: { repository: `s3:https://s3.example.com/${name}`, password: "only for this test" },
  monitoring: {
    alertmanager: {
      unattended: false,
      receivers: { [name]: { webhook: { url: `https://hooks.example.com/${name}` } } },
    },
  },
});

function stackOf(sections: unknown, offer?: Offer) {
  const scrape = [{ job: "cert-manager", pods: { namespace: "cert-manager", port: 9402 } }];
  const cluster = clusterRecordSchema.parse({ format: 4, offer, scrape });
  const render = async () => {
    const objects = objectsOf(
      await runProgram(sections as Sections, { cluster: { record: cluster, file: "cluster.dev.yaml" } }),
    );
    const at = (kind: string, name: string, ...path: string[]): unknown =>
      valueAt(
        objects.find((object) => object.kind === kind && object.metadata.name === name),
        path,
      );
    const data = (name: string) => at("ConfigMap", name, "data") as Record<string, string>;
    return { objects, at, prometheusFiles: { ...data("prometheus-config"), ...data("prometheus-rules") } };
  };
  return { config: parseConfig(sections as Sections, { cluster }), render };
}

/** A shop that owns a managed cluster, and a blog that is its tenant. Each has `web`, PostgreSQL, backups and a receiver. */
export function shopAndBlog(ofShop: object = {}, ofBlog: object = {}) {
  const shop = stackOf(merge({ ...app("shop"), ingress: { controller: "traefik" } }, ofShop));
  const offer = planOffer(shop.config, "prod") as Offer;
  const own = { ...app("blog"), namespaces: { apps: "my-blog", monitoring: "my-blog-monitoring" } };
  return { shop, blog: stackOf(merge(merge(tenantSections(offer), own), ofBlog), offer) };
}
