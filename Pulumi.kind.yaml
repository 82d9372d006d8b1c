# yaml-language-server: $schema=./stack.schema.json
# A small stack on an existing cluster, here a kind cluster (`kind create cluster --name quorum`). For another cluster, copy this file, and set
# the context of your kubeconfig and a registry that the cluster can pull from.
config:
  quorum:edition: 6
  quorum:platform: shared
  quorum:images:
    # kind's nodes load the image from Docker, without a registry.
    registry: localhost:5001
    builds:
      app:
        context: app
  quorum:services:
    shop:
      image: app
      role: web
      port: 8080
      scrape: true
      resources:
        cpuMillis: 50
        memoryMiB: 64
  quorum:monitoring:
    prometheus:
      cpuMillis: 50
      memoryMiB: 256
      storageGiB: 1
      retentionDays: 1
  quorum:controlPlane:
    mode: existing
    context: kind-quorum
