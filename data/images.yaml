# All third-party images, for linux/amd64 and linux/arm64. `recipe` is the local build that stands in for an image if no registry is
# reachable; `recipeTag` is the version of that build, if it is another one. A Go module's version may have no image: take a tag from
# its publisher's chart, manual or release notes, and check it with `npm run pins`.
kube-apiserver: { image: registry.k8s.io/kube-apiserver, tag: v1.37.2, recipe: kube-apiserver }
kube-controller-manager:
  { image: registry.k8s.io/kube-controller-manager, tag: v1.37.2, recipe: kube-controller-manager }
kube-scheduler: { image: registry.k8s.io/kube-scheduler, tag: v1.37.2, recipe: kube-scheduler }
kube-proxy: { image: registry.k8s.io/kube-proxy, tag: v1.37.2, recipe: kube-proxy }
etcd: { image: registry.k8s.io/etcd, tag: 3.7.0-0, recipe: etcd }
coredns: { image: registry.k8s.io/coredns/coredns, tag: v1.14.6, recipe: coredns }
# Enforces NetworkPolicies if the CNI plugin does not.
kube-network-policies:
  {
    image: registry.k8s.io/networking/kube-network-policies,
    tag: v1.1.1,
    recipe: kube-network-policies,
    recipeTag: v0.8.0,
  }
flannel: { image: ghcr.io/flannel-io/flannel, tag: v0.28.11, recipe: flannel }
pause: { image: registry.k8s.io/pause, tag: 3.10.2, recipe: pause }
prometheus: { image: docker.io/prom/prometheus, tag: v3.16.0, recipe: prometheus }
metrics-server: { image: registry.k8s.io/metrics-server/metrics-server, tag: v0.9.0, recipe: metrics-server }
local-path-provisioner:
  { image: docker.io/rancher/local-path-provisioner, tag: v0.0.37, recipe: local-path-provisioner }
busybox: { image: docker.io/library/busybox, tag: 1.37.0, recipe: busybox, recipeTag: 1.35.0 }
# Another tag repeats the one-off jobs with `call`, and changes the base of builds with `FROM ${BASE}`.
node: { image: docker.io/library/node, tag: 24.21.0-bookworm-slim, recipe: node }
# Dumps need 0.17 or newer. The recipe takes conda-forge's package.
restic: { image: docker.io/restic/restic, tag: 0.19.1, recipe: restic, recipeTag: 0.18.1 }
# The control plane's load balancers.
haproxy: { image: docker.io/library/haproxy, tag: 3.2.26, recipe: haproxy, recipeTag: 2.6.12 }
# The project publishes no image. This one builds its release on Alpine.
keepalived: { image: docker.io/osixia/keepalived, tag: 2.3.4, recipe: keepalived, recipeTag: 2.2.7 }
# In no package registry, so it has no recipe.
kube-vip: { image: ghcr.io/kube-vip/kube-vip, tag: v1.0.2 }
rclone: { image: docker.io/rclone/rclone, tag: 1.75.2, recipe: rclone, recipeTag: 1.60.1 }
registry: { image: docker.io/library/registry, tag: 3.1.2, recipe: registry, recipeTag: 3.1.3 }
traefik: { image: docker.io/library/traefik, tag: v3.7.13, recipe: traefik }
cert-manager-controller:
  { image: quay.io/jetstack/cert-manager-controller, tag: v1.21.3, recipe: cert-manager-controller }
cert-manager-webhook: { image: quay.io/jetstack/cert-manager-webhook, tag: v1.21.3, recipe: cert-manager-webhook }
cert-manager-cainjector:
  { image: quay.io/jetstack/cert-manager-cainjector, tag: v1.21.3, recipe: cert-manager-cainjector }
cert-manager-acmesolver:
  { image: quay.io/jetstack/cert-manager-acmesolver, tag: v1.21.3, recipe: cert-manager-acmesolver }
# In no package registry, so it has no recipe, and is skipped if ghcr.io is unreachable.
headlamp: { image: ghcr.io/headlamp-k8s/headlamp, tag: v0.45.0 }
perl: { image: docker.io/library/perl, tag: 5.44.0-slim-bookworm, recipe: perl, recipeTag: 5.36.0-slim-bookworm }
# The images of Harbor's chart 1.18.4. In no package registry, so they have no recipe.
harbor-nginx: { image: docker.io/goharbor/nginx-photon, tag: v2.14.4 }
harbor-portal: { image: docker.io/goharbor/harbor-portal, tag: v2.14.4 }
harbor-core: { image: docker.io/goharbor/harbor-core, tag: v2.14.4 }
harbor-jobservice: { image: docker.io/goharbor/harbor-jobservice, tag: v2.14.4 }
harbor-registry: { image: docker.io/goharbor/registry-photon, tag: v2.14.4 }
harbor-registryctl: { image: docker.io/goharbor/harbor-registryctl, tag: v2.14.4 }
harbor-database: { image: docker.io/goharbor/harbor-db, tag: v2.14.4 }
harbor-redis: { image: docker.io/goharbor/redis-photon, tag: v2.14.4 }
harbor-exporter: { image: docker.io/goharbor/harbor-exporter, tag: v2.14.4 }
# The latest version whose Go module contains the compiled web UI: since 0.32.0 it must be compiled from Elm, whose packages are in no
# package registry.
alertmanager: { image: docker.io/prom/alertmanager, tag: v0.31.1, recipe: alertmanager }
node-exporter: { image: docker.io/prom/node-exporter, tag: v1.13.1, recipe: node-exporter }
blackbox-exporter: { image: quay.io/prometheus/blackbox-exporter, tag: v0.29.1, recipe: blackbox-exporter }
postgres-exporter: { image: quay.io/prometheuscommunity/postgres-exporter, tag: v0.19.0, recipe: postgres-exporter }
redis-exporter: { image: docker.io/oliver006/redis_exporter, tag: v1.99.0, recipe: redis-exporter }
kube-state-metrics:
  { image: registry.k8s.io/kube-state-metrics/kube-state-metrics, tag: v2.20.0, recipe: kube-state-metrics }
# The patch releases of v1.52 have no public image.
victoria-logs:
  { image: docker.io/victoriametrics/victoria-logs, tag: v1.53.0, recipe: victoria-logs, recipeTag: v1.52.2 }
opentelemetry-collector:
  { image: docker.io/otel/opentelemetry-collector-contrib, tag: 0.164.0, recipe: opentelemetry-collector }
# The web server of the dashboard page, which is the base of its image.
caddy: { image: docker.io/library/caddy, tag: 2.11.9, recipe: caddy }
zipkin: { image: docker.io/openzipkin/zipkin, tag: 3.5.1, recipe: zipkin }
oauth2-proxy: { image: quay.io/oauth2-proxy/oauth2-proxy, tag: v7.15.6, recipe: oauth2-proxy }
# Licensed under the AGPL, so they have no recipe.
grafana: { image: docker.io/grafana/grafana, tag: 13.2.3 }
loki: { image: docker.io/grafana/loki, tag: 3.7.8 }
# The recipes use the release branch at the version closest to the release that the Go module proxy has, and Envoy's own release instead of
# Istio's build: see docs/apps/mesh.md.
istiod: { image: docker.io/istio/pilot, tag: 1.31.0, recipe: istiod }
istio-proxy: { image: docker.io/istio/proxyv2, tag: 1.31.0, recipe: istio-proxy }
istio-cni: { image: docker.io/istio/install-cni, tag: 1.31.0, recipe: istio-cni }
# In no package registry, so it has no recipe.
kiali: { image: quay.io/kiali/kiali, tag: v2.27.0 }
