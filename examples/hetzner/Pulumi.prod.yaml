config:
  hetzner:zone: example.com # a DNS zone of your Hetzner project
  hetzner:sshKey: laptop # the name of an SSH key there
  quorum:edition: 6
  quorum:controlPlane:
    mode: kubeadm
    install: true
    securityUpdates: true
    kubernetesVersion: 1.37.2
    clusterName: shop-prod
    ssh: { agent: true }
    network: { plugin: wireguard }
  quorum:ingress: { controller: traefik, expose: { hostPorts: true }, acme: {} }
  quorum:images:
    builds: { web: { context: ../hello } }
  quorum:services:
    web: { image: web, port: 8080, probes: /, ingress: { tls: { issuer: letsencrypt } } }
  quorum:monitoring:
    alertmanager: { unattended: true } # until you add a receiver
    loki: { enabled: false }
    victoriaLogs: { enabled: true, storageGiB: 5 }
    zipkin: { enabled: false }
    grafana: { enabled: false }
    dashboards: { enabled: true }
  quorum:policy:
    exceptions:
      - { rule: backups, object: quorum:controlPlane.etcd.backup, reason: backups are not set up yet }
