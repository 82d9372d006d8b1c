# yaml-language-server: $schema=./stack.schema.json
# Three Debian or Ubuntu servers with HTTPS, a mesh, alerts and backups. The names and addresses are reserved for documentation.
# For your own servers, begin with docs/guides/rented-servers.md, and take from here what you need.
config:
  quorum:edition: 6
  quorum:images:
    registry: registry.example.com
    # Pods in the apps namespace must pin the tested image by digest, as a tag can move.
    digests: required
    builds:
      app:
        context: app
        # Production runs an image that was already built and tested: set its digest here. Nothing is built.
        digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
  quorum:services:
    metricsdemo:
      image: app
      role: web
      replicas: 3
      port: 80
      ingress:
        hostname: metricsdemo.example.com
        tls:
          issuer: letsencrypt
      scrape: true
      resources:
        cpuMillis: 250
        memoryMiB: 256
    # Two services in the mesh and one outside: svca accepts payments, svcb notifies customers, msgd is an external service.
    svca:
      image: app
      role: svca
      ingress:
        hostname: pay.example.com
        path: /pay
        tls:
          issuer: letsencrypt
      scrape: true
      autoscale:
        minReplicas: 3
        maxReplicas: 10
      calls: [{ service: svcb, methods: [GET], paths: [/notify] }, db]
    svcb:
      image: app
      role: svcb
      servicePort: 80
      scrape: true
      env:
        SEND_URL: http://msgd.example.com:9997
      calls: [msgd]
      # Each version has its own pods, and can have a different image.
      versions:
        v0.1: { weight: 20 }
        v0.2: { weight: 80, replicas: 3 }
        v0.3: {}
      # v0.3 gets 10 % of the requests; the rest is split by weight. With `at: 2`, `up` raises it to 50 % if its metrics are no worse.
      canary: { to: v0.3, steps: [10, 50, 100], at: 1 }
      route:
        timeoutMillis: 5000
        retries: { attempts: 2 }
    # For your own app: the sample stores nothing. Its volume is on the disk of one host, and is backed up every night.
    db:
      # `npx quorum pull --stack prod` writes the digest.
      image: postgres:18@sha256:0000000000000000000000000000000000000000000000000000000000000000
      secrets: { generated: { POSTGRES_PASSWORD: db/password } }
      volumes: { data: { mountPath: /var/lib/postgresql, storageGiB: 20, backup: true } }
  quorum:backup:
    repository: s3:https://s3.example.com/quorum-prod/volumes
    password: { secure: unset }
    environment:
      AWS_ACCESS_KEY_ID: { secure: unset }
      AWS_SECRET_ACCESS_KEY: { secure: unset }
  quorum:mesh:
    mode: install
    istiod: { replicas: 2 }
    external:
      msgd: { host: msgd.example.com, subnets: [198.51.100.0/24], port: 9997, protocol: http }
  quorum:jobs:
    run-api-job:
      schedule: "*/5 * * * *"
      timeZone: Europe/Berlin
      call: metricsdemo/api/job/run/wakeUp
  quorum:security:
    # Groups from the API server's identity provider. Each role includes the permissions of the previous one.
    access:
      viewers: [shop-support]
      developers: [shop-team]
      operators: [platform-team]
    generatedSecrets: { db: {} }
  quorum:monitoring:
    prometheus:
      replicas: 2
      retentionDays: 30
      storageGiB: 50
      scrapeIntervalSeconds: 15
    alertmanager:
      replicas: 2
      receivers:
        # Pages the person on call.
        pager:
          severities: [critical]
          pagerduty:
            # Set every secret here with `pulumi config set --secret --path`, or for the direct engine in the variable or file that
            # `up` reports when a secret is missing.
            routingKey: { secure: unset }
        # Not urgent: read in the morning.
        team:
          slack:
            apiUrl: { secure: unset }
            channel: "#alerts"
      # The service at this URL must alert if no notification arrives for a few minutes: the monitoring itself is down then.
      deadMansSwitch:
        url: { secure: unset }
        intervalSeconds: 60
    grafana:
      ingress:
        hostname: grafana.example.com
        tls:
          issuer: letsencrypt
    collector:
      gateway:
        replicas: 2
  quorum:ingress:
    controller: traefik
    # Ports 80 and 443 of every host, so no load balancer is needed.
    expose: { hostPorts: true }
    # Installs cert-manager, and the issuer letsencrypt.
    acme: { email: ops@example.com }
  quorum:controlPlane:
    mode: kubeadm
    kubernetesVersion: 1.37.2
    clusterName: quorum-prod
    # Installs containerd and Kubernetes on the hosts.
    install: true
    securityUpdates: true
    # A DNS name with the address of each host.
    endpoint: k8s.example.com:6443
    etcd:
      backup:
        # Replace it with your own, which `npx quorum backup keygen FILE` prints: the private key of this one does not exist.
        recipients: [age12wc448f72t2gd7aa25uf4favq55k8mjfqktag7vr6hurkdytns0q8acxnh]
        store:
          s3:
            endpoint: https://s3.example.com
            bucket: quorum-prod
            prefix: etcd
            accessKeyId: { secure: unset }
            secretAccessKey: { secure: unset }
    hosts:
      cp-a:
        address: 192.0.2.11
        zone: a
      cp-b:
        address: 192.0.2.12
        zone: b
      cp-c:
        address: 192.0.2.13
        zone: c
    ssh:
      user: root
      # Uses your SSH agent's keys. A key set with privateKeyFile or privateKey is stored in the state, readable by anyone who can decrypt it.
      agent: true
    network:
      podSubnet: 10.244.0.0/16
      serviceSubnet: 10.96.0.0/16
      # An encrypted overlay: the hosts need no common layer-2 network.
      plugin: wireguard
  # Policy violations stop `up`.
  quorum:policy:
    enforcement: mandatory
