# yaml-language-server: $schema=./stack.schema.json
# One local host, created by `npx quorum local`, with minimal resources.
config:
  quorum:edition: 6
  quorum:images:
    registry: localhost:5000
    mirror: localhost:5000
    builds:
      app:
        context: app
        network: host
  quorum:services:
    metricsdemo:
      image: app
      role: web
      replicas: 2
      port: 80
      expose:
        port: 9376
      scrape: true
  quorum:jobs:
    run-api-job:
      schedule: "*/1 * * * *"
      call: metricsdemo/api/job/run/wakeUp
    # Prints 2000 digits of pi to its log. Uses bigfloat, as bignum in Perl 5.36 fails with that many digits.
    pi:
      image: perl
      command: [perl, -Mbigfloat=bpi, -wle, print bpi(2000)]
  quorum:security:
    access:
      viewers: [dev-viewers]
      developers: [dev-developers]
      operators: [dev-operators]
  quorum:monitoring:
    prometheus:
      retentionDays: 5
      storageGiB: 6
      scrapeIntervalSeconds: 5
      memoryMiB: 512
      cpuMillis: 50
      expose:
        port: 9090
      lifecycle: true
    # Small CPU requests, so that the single host has capacity for more than this stack.
    # Grafana reads its logs from Loki; VictoriaLogs has a page of its own.
    loki:
      storageGiB: 5
      cpuMillis: 20
    victoriaLogs:
      enabled: true
      storageGiB: 5
      cpuMillis: 20
      expose:
        port: 9428
    collector:
      agent:
        cpuMillis: 10
      gateway:
        cpuMillis: 10
    alertmanager:
      cpuMillis: 10
      # Required when deploying to an existing cluster (`--context`), as no receiver is configured.
      unattended: true
      expose:
        port: 9093
    grafana:
      expose:
        port: 3000
    # The cluster overview, with Grafana and without.
    dashboards:
      enabled: true
      expose:
        port: 3001
    zipkin:
      cpuMillis: 20
      expose:
        port: 9411
  quorum:ui:
    headlamp:
      enabled: true
      expose:
        port: 4466
  quorum:controlPlane:
    mode: kubeadm
    kubernetesVersion: 1.37.2
    clusterName: quorum-dev
    local: true
    etcd:
      backup:
        # Stored unencrypted on the local host itself: the archives only give access to this cluster.
        store:
          folder: /var/lib/quorum/etcd-archives
        keep: { last: 3, days: 1 }
      drill:
        memoryMiB: 512
    hosts:
      local-1:
        address: 10.210.0.11
        kubelet:
          # A local host shares the machine's cgroup tree, so its pods need their own subtree.
          cgroupRoot: /quorum/local-1
    ssh:
      user: root
      privateKeyFile: .quorum/ssh/id_ed25519
    network:
      podSubnet: 10.244.0.0/16
      serviceSubnet: 10.96.0.0/16
      plugin: routed
    kubelet:
      failCgroupV1: false
      cgroupDriver: cgroupfs
      failSwapOn: false
      # A changed ConfigMap reaches its pods within this time; the default is a minute.
      syncFrequency: 10s
      # A local host has only a directory of the machine's disk: the default thresholds, 15 and 10 % of the disk, would
      # evict pods while tens of GiB are free.
      evictionHard:
        memory.available: 100Mi
        nodefs.available: 2Gi
        nodefs.inodesFree: 5%
        imagefs.available: 2Gi
        imagefs.inodesFree: 5%
      imageGCHighThresholdPercent: 99
      imageGCLowThresholdPercent: 98
    kubeProxy:
      conntrack:
        # 0 keeps the current limit, which cannot be set inside a network namespace.
        maxPerCore: 0
    # On machines that still use cgroups v1, kubeadm requires this check to be skipped explicitly.
    ignorePreflightErrors: [SystemVerification]
  quorum:policy:
    # Each exempts one object from one rule. Platform components come with their own exceptions; `npx quorum policy` shows both.
    exceptions:
      - rule: backups
        object: quorum:controlPlane.etcd.backup.recipients
        reason: the archives lie on the local host itself, beside the etcd that they are of
