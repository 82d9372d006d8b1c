# The files of the project in which the manual's examples are rendered; see ../examples.test.ts.
Dockerfile: &dockerfile |
  FROM node:22
  USER 1000
app/Dockerfile: *dockerfile
web/Dockerfile: *dockerfile
.dockerignore: .quorum
Pulumi.dev.yaml: |
  config:
    quorum:edition: 4
    quorum:controlPlane:
      { mode: kubeadm, local: true, kubernetesVersion: 1.37.2, clusterName: dev, hosts: { local-1: { address: 10.210.0.11 } } }
    quorum:images: { registry: "localhost:5000", mirror: "localhost:5000", builds: { web: { context: . } } }
    quorum:services: { web: { image: web, port: 8000 } }
Pulumi.staging.yaml: "config: { quorum:extends: base.yaml }"
base.yaml: |
  config:
    quorum:edition: 4
    quorum:platform: shared
    quorum:controlPlane: { mode: existing, context: my-cluster }
    quorum:images: { registry: registry.example.com, digests: allowed }
    quorum:services:
      web: { image: ghcr.io/example/web:1.4.2, port: 8000 }
      api: { image: ghcr.io/example/api:1.4.2, port: 8000 }
      debug: { like: api }
dashboards/orders.json: '{ "uid": "orders", "title": "Orders", "schemaVersion": 39, "panels": [] }'
argocd.yaml: "{ apiVersion: v1, kind: ConfigMap, metadata: { name: argocd-cm } }"
k8s/reports/service.yaml: |
  { apiVersion: v1, kind: Service, metadata: { name: reports-db }, spec: { selector: { app: reports-db }, ports: [{ port: 5432 }] } }
rules/shop.yaml: |
  groups:
    - name: shop
      rules:
        - { alert: NoOrders, expr: "rate(orders_total[1h]) == 0", labels: { severity: warning } }
shared/README: a build context
k8s/cnpg/namespace.yaml: "{ apiVersion: v1, kind: Namespace, metadata: { name: cnpg-system } }"
k8s/database.yaml: |
  { apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: { name: shop-db }, spec: { instances: 3, storage: { size: 10Gi } } }
  ---
  { apiVersion: v1, kind: Secret, metadata: { name: archive } }
k8s/recovered.yaml: |
  { apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: { name: recovered }, spec: { instances: 1, storage: { size: 10Gi } } }
