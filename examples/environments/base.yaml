config:
  quorum:edition: 6
  quorum:platform: shared
  quorum:controlPlane: { mode: existing, context: staging }
  quorum:namespaces: { apps: "shop-${stack}", monitoring: "shop-${stack}-monitoring" }
  quorum:images:
    registry: registry.example.com
    builds: { web: { context: web }, api: { context: api } }
  quorum:ingress: { className: traefik, controllerNamespace: traefik }
  quorum:services:
    web:
      image: web
      port: 8080
      probes: /healthz
      ingress: { hostname: "${stack}.shop.example.com" }
      calls: [api]
    api:
      image: api
      port: 8080
      probes: /healthz
      env: { ENVIRONMENT: "${stack}" }
      volumes: { data: { mountPath: /data, storageGiB: 1 } }
  quorum:monitoring:
    alertmanager:
      receivers:
        team: { slack: { apiUrl: { secure: unset }, channel: "#alerts-${stack}" } }
