// An app with a database and Prometheus. Only the listed connections are allowed.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { Connections, Prometheus, Workload } from "quorum";

const namespaceOf = (name: string) => new k8s.core.v1.Namespace(name, { metadata: { name } }).metadata.name;
const namespace = namespaceOf("shop");
const password = new pulumi.Config().requireSecret("password");

const database = new Workload("database", {
  namespace,
  image: "docker.io/library/postgres:18",
  kind: "StatefulSet",
  port: 5432,
  protocol: "tcp",
  user: "999",
  secrets: { env: { POSTGRES_PASSWORD: password } },
  volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 10 } },
});

const shop = new Workload("shop", {
  namespace,
  image: "registry.example.com/shop/shop:1.4.2",
  port: 8080,
  autoscale: { minReplicas: 2, maxReplicas: 10 },
  env: { PGHOST: database.service.metadata.name, PGUSER: "postgres" },
  secrets: { env: { PGPASSWORD: password } },
});

new Connections("connections", {
  namespace,
  workloads: [{ workload: shop, calls: [database], exposedTo: [{ namespace: "monitoring" }] }],
});

new Prometheus("prometheus", {
  namespace: namespaceOf("monitoring"),
  image: "docker.io/prom/prometheus:v3.16.0",
  jobs: [{ job_name: "shop", static_configs: [{ targets: ["shop.shop.svc:8080"] }] }],
});
