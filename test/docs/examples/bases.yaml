# What examples of the manual build on; see ../examples.test.ts.
minimal:
  quorum:edition: 4
  quorum:controlPlane: { mode: existing, context: my-cluster }
  quorum:images: { registry: registry.example.com, digests: allowed, builds: { web: { context: . } } }
  quorum:monitoring: { alertmanager: { unattended: true } }
shared:
  quorum:platform: shared
sample: # the image of the sample app
  quorum:images: { builds: { app: { context: app } } }
server: # as from init --host
  quorum:controlPlane:
    mode: kubeadm
    install: true
    kubernetesVersion: 1.37.2
    clusterName: shop-prod
    ssh: { user: debian, agent: true }
    network: { plugin: wireguard }
    hosts: { server-1: { address: 203.0.113.11 } }
  quorum:ingress: { controller: traefik, expose: { hostPorts: true }, acme: {} }
  quorum:images: { registry: null }
hosts:
  quorum:controlPlane:
    mode: kubeadm
    kubernetesVersion: 1.37.2
    clusterName: shop
    ssh: { agent: true }
    balancer: { kind: haproxy, address: 192.0.2.10 }
    hosts: { cp-a: { address: 192.0.2.11 }, cp-b: { address: 192.0.2.12 }, cp-c: { address: 192.0.2.13 } }
mesh:
  quorum:mesh: { mode: install }
traefik:
  quorum:ingress: { controller: traefik }
web:
  quorum:services:
    web: { image: ghcr.io/example/web:1.4.2, port: 8000 }
db:
  quorum:services:
    db:
      image: postgres:18
      secrets: { generated: { POSTGRES_PASSWORD: db/password } }
      volumes: { data: { mountPath: /var/lib/postgresql, storageGiB: 10 } }
  quorum:security: { generatedSecrets: { db: {} } }
backup:
  quorum:backup: { repository: "s3:https://s3.example.com/shop", password: { secure: unset } }
newest:
  quorum:edition: 6
