# yaml-language-server: $schema=./stack.schema.json
# Services in a mesh, on a separate local host next to stack dev's: npx quorum start --stack mesh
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
    # http://localhost:9377/pay accepts a payment and notifies the customer. The response lists the version of each service involved.
    svca:
      image: app
      role: svca
      expose:
        port: 9377
      scrape: true
      autoscale:
        minReplicas: 1
        maxReplicas: 3
      calls: [{ service: svcb, methods: [GET], paths: [/notify] }]
    svcb:
      image: app
      role: svcb
      servicePort: 80
      scrape: true
      env:
        SEND_URL: http://10.210.0.12:9997
      calls: [msgd]
      versions:
        v0.1: { weight: 50, replicas: 1 }
        v0.2: { weight: 50, replicas: 1 }
        v0.3: { replicas: 1 }
      # v0.3 gets 10 % of the requests, the others 45 % each. With `at: 2`, `up` raises it to 50 % if its metrics are no worse.
      canary: { to: v0.3, steps: [10, 50, 100], at: 1 }
      route:
        timeoutMillis: 5000
        retries: { attempts: 2 }
        matches:
          # Services propagate a caller's baggage: curl -H 'baggage: tester=yes' http://localhost:9377/pay
          - { headers: { baggage: { exact: tester=yes } }, to: v0.3 }
    # Simulates an external service: a process on the host itself, outside the mesh and the pod network.
    outside:
      image: app
      role: msgd
      port: 9997
      replicas: 1
      traces: false
      podSecurity: privileged
      pod:
        hostNetwork: true
  quorum:mesh:
    mode: install
    external:
      msgd: { address: 10.210.0.12, port: 9997, protocol: http }
    # Small CPU requests, for a single host.
    istiod: { cpuMillis: 20 }
    proxy: { cpuMillis: 5 }
    kiali:
      enabled: true
      expose:
        port: 20001
  quorum:monitoring:
    prometheus:
      retentionDays: 1
      storageGiB: 1
      scrapeIntervalSeconds: 5
      memoryMiB: 512
      cpuMillis: 20
      expose:
        port: 9091
    grafana:
      expose:
        port: 3003
    # The cluster overview, with Grafana and without.
    dashboards:
      enabled: true
      expose:
        port: 3002
    zipkin:
      cpuMillis: 20
      expose:
        port: 9412
    collector:
      gateway:
        cpuMillis: 10
    alertmanager:
      enabled: false
    loki:
      enabled: false
    nodeExporter:
      enabled: false
  quorum:controlPlane:
    mode: kubeadm
    kubernetesVersion: 1.37.2
    clusterName: quorum-mesh
    local: true
    hosts:
      mesh-1:
        address: 10.210.0.12
        kubelet:
          cgroupRoot: /quorum/mesh-1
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
      evictionHard:
        memory.available: 100Mi
        nodefs.available: 2Gi
        nodefs.inodesFree: 5%
        imagefs.available: 2Gi
        imagefs.inodesFree: 5%
    kubeProxy:
      conntrack:
        maxPerCore: 0
    ignorePreflightErrors: [SystemVerification]
  quorum:policy:
    exceptions:
      - rule: restricted-security
        object: Deployment apps-privileged/outside
        reason: it stands for a program that is no pod
      - rule: backups
        object: quorum:controlPlane.etcd.backup
        reason: the host is made for a look at the mesh, and holds nothing that could not be made again
