config:
  aws:region: eu-west-1
  quorum:edition: 6
  quorum:platform: shared
  quorum:controlPlane: { mode: existing }
  quorum:namespaces: { apps: shop }
  quorum:images:
    builds: { web: { context: ../hello } }
  quorum:services:
    web: { image: web, port: 8080, probes: /, replicas: 2, expose: { port: 80 } }
  quorum:monitoring:
    prometheus: { enabled: false } # its volume needs the EBS CSI driver
