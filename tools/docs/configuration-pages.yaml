# The pages of docs/reference/configuration/, in the order of the index. PageSource of configuration.ts describes the fields.
services:
  example: |
    quorum:services:
      web:
        image: ghcr.io/example/shop:1.4.2
        port: 8000
        replicas: 2
        probes: /healthz
        env: { REDIS_URL: redis://cache }
        secrets: { env: { API_KEY: { secure: unset } } }
        ingress: { hostname: shop.example.com }
        calls: [cache]
      cache:
        image: redis:8
        volumes: { data: { mountPath: /data, storageGiB: 1 } }
  result: |
    Two pods of `web` serve `shop.example.com`, and can connect to a Redis with a volume. The [manual](docs/apps/your-app.md) has an
    example for each common task.
jobs:
  sharesWith: services
  base: web
  example: |
    quorum:jobs:
      migrate: { like: web, command: [python, manage.py, migrate], before: [web] }
      export: { call: web/export, schedule: "0 5 * * *", timeZone: Europe/Berlin }
  result: |
    `migrate` runs with the image and settings of the service `web`, before a new version of `web` starts. `export` requests `/export`
    from `web` every morning. See [jobs](docs/apps/jobs.md).
images:
  example: |
    quorum:images:
      registry: ghcr.io/example
      builds:
        web: { context: . }
      pull:
        ghcr.io: { username: deploy, password: { secure: unset } }
  result: |
    `up` builds the project's Dockerfile and pushes the image to `ghcr.io/example/web`. A service uses it with `image: web`, and the nodes
    pull it as the user `deploy`. See [registries](docs/delivery/registry.md).
ingress:
  example: |
    quorum:ingress:
      controller: traefik
      acme: { email: you@example.com }
  result: |
    The stack installs Traefik, and cert-manager with an issuer for Let's Encrypt. Hostnames are set in the [`ingress`](services.md#ingress)
    of each service.
storage:
  example: |
    quorum:storage: { provisioner: existing, className: gp3 }
  result: Volumes use the cluster's StorageClass `gp3`, unless they set their own `className`.
backup:
  example: |
    quorum:backup:
      repository: s3:https://s3.example.com/shop
      password: { secure: unset }
      environment:
        AWS_ACCESS_KEY_ID: { secure: unset }
        AWS_SECRET_ACCESS_KEY: { secure: unset }
      keep: { daily: 14 }
    quorum:services:
      web:
        image: ghcr.io/example/shop:1.4.2
        volumes: { uploads: { mountPath: /uploads, storageGiB: 10, backup: true } }
  result: The volume `uploads` is backed up to a bucket, which keeps 14 daily backups. See [databases](docs/apps/databases.md).
allow-empty-volumes:
  sections: [allowEmptyVolumes]
  example: |
    quorum:allowEmptyVolumes:
      apps/db-data: apps/db-data18
      apps/web-cache: none
  result: |
    Each key is a claim, as `NAMESPACE/NAME`. The workload of `db-data` may start with the empty claim `db-data18`, and that of
    `web-cache` without a volume.
manifests:
  sharesWith: services
  example: |
    quorum:manifests:
      reports: k8s/reports
      argocd: { files: [argocd.yaml], namespace: argocd, clusterWide: true }
  result: |
    An entry is a path, or a mapping with the keys below. The objects in `k8s/reports` go to the namespace of the services, and those in
    `argocd.yaml` to the namespace `argocd`.
charts:
  sharesWith: services
  example: |
    quorum:charts:
      redis:
        chart: redis
        repository: https://charts.example.com
        version: 20.6.0
        values: { architecture: standalone }
  result: |
    quorum renders the chart with `helm template`, and deploys its objects with those of the stack. See
    [manifests and charts](docs/apps/existing.md).
patches:
  base: web
  example: |
    quorum:patches:
      Deployment apps/web:
        spec: { revisionHistoryLimit: 3 }
  result: |
    Each key names an object as `KIND NAMESPACE/NAME`, or as `KIND NAME` if it has no namespace. The value is merged into that object, here
    into the Deployment of the service `web`.
monitoring:
  example: |
    quorum:monitoring:
      prometheus: { retentionDays: 30, storageGiB: 50 }
      alertmanager:
        receivers:
          team: { slack: { apiUrl: { secure: unset }, channel: "#alerts" } }
      loki: { enabled: false }
      victoriaLogs: { enabled: true }
  result: Prometheus keeps its metrics for 30 days, alerts go to Slack, and VictoriaLogs stores the logs instead of Loki.
ui:
  example: |
    quorum:ui:
      headlamp: { enabled: true }
  result: The stack runs Headlamp, and `npx quorum open headlamp` forwards a local port to it.
mesh:
  sharesWith: services
  example: |
    quorum:mesh:
      mode: install
      external:
        ledger: { address: 192.0.2.7, port: 8080, protocol: http }
    quorum:services:
      web: { image: ghcr.io/example/shop:1.4.2, port: 8000, calls: [ledger] }
  result: |
    The stack installs Istio, and `web` can call one server outside the cluster. [`versions`](services.md#versionsname),
    [`canary`](services.md#canary) and [`route`](services.md#route) are keys of each service.
security:
  example: |
    quorum:security:
      access: { developers: [shop-team] }
      quota: { apps: { pods: 50 } }
      generatedSecrets: { db: {} }
  result: |
    The group `shop-team` can change workloads, and the namespace of the services can have 50 pods. The Secret `db` gets a random
    `password`, which is generated in the cluster.
policy:
  example: |
    quorum:policy:
      exceptions:
        - rule: restricted-security
          object: DaemonSet apps/packet-counter
          reason: it counts the packets of the node, so it needs the host network
  result: One object may violate one rule. `npx quorum policy` lists the exception with its reason.
namespaces:
  example: |
    quorum:namespaces: { apps: shop, monitoring: shop-monitoring }
  result: Services and jobs run in the namespace `shop`, and Prometheus runs in `shop-monitoring`.
control-plane:
  sections: [controlPlane]
  example: |
    quorum:controlPlane:
      mode: kubeadm
      install: true
      kubernetesVersion: 1.37.2
      clusterName: shop-prod
      ssh: { user: debian, agent: true }
      hosts:
        server-1: { address: 203.0.113.11 }
  result: |
    `up` connects to the server with SSH, installs Kubernetes, and creates a cluster: see the [keys for kubeadm](#keys-with-mode-kubeadm).
    For a cluster that you already have, write `{ mode: existing, context: my-cluster }` instead.
load-balancer:
  sections: [loadBalancer]
  base: hosts
  example: |
    quorum:loadBalancer:
      addresses: [192.0.2.200-192.0.2.220]
  result: Each Service of type LoadBalancer gets one of these addresses.
registry:
  example: |
    quorum:registry:
      kind: distribution
      hostname: registry.example.com
      tls: { issuer: letsencrypt }
      htpasswd: { secure: unset }
  result: |
    The cluster serves a registry at `registry.example.com` to the users in `htpasswd`. To use a registry that already exists, set
    [`quorum:images`](images.md) instead.
delivery:
  example: |
    quorum:delivery:
      tool: argocd
      source: { repository: https://git.example.com/shop/deploy.git, path: prod }
      secrets: { kind: external, store: vault }
  result: |
    Argo CD reads the rendered manifests from the directory `prod` of that repository. They have ExternalSecrets, which get their values
    from the store `vault`.
general:
  title: General settings of a stack
  sections: [edition, platform, extends, ephemeral, owner]
  example: |
    config: # Pulumi.preview.yaml
      quorum:edition: 6
      quorum:platform: shared
      quorum:extends: [base.yaml]
      quorum:ephemeral: true
  result: Each stack of this file has the settings of `base.yaml`, stays in its own namespaces, and can be deleted as a whole.
