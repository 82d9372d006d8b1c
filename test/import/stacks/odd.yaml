# TODO: unlike in Docker, agent, dns, relay, queue cannot connect to the internet;
#   add to each that needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443, reason: it calls other sites }]
config:
  quorum:services:
    # TODO: Kubernetes has no Docker socket; use a version of this program for Kubernetes
    # TODO: privileged is skipped;
    #   if it needs it: container: { securityContext: { privileged: true } } and podSecurity: privileged;
    #   in production, also add to quorum:policy.exceptions: { rule: restricted-security, object: "* */agent", reason: it had this right in Compose }
    # TODO: pid is skipped; if it needs it: pod: { hostPID: true } and podSecurity: privileged;
    #   in production, also add to quorum:policy.exceptions: { rule: restricted-security, object: "* */agent", reason: it had this right in Compose }
    # TODO: no port is known; if it listens: set port, and expose or the calls of its clients;
    #   if it runs once and ends: move it to quorum:jobs
    agent: { image: portainer/agent:2.33 }
    # TODO: the ID of the user coredns is only known in the image;
    #   set user to that of: docker run --rm --entrypoint id IMAGE coredns
    # TODO: it is not on the host network;
    #   if it needs that: pod: { hostNetwork: true } and podSecurity: privileged;
    #   in production, also add to quorum:policy.exceptions: { rule: restricted-security, object: "* */dns", reason: it had this right in Compose }
    # TODO: sysctls is skipped; if it needs it: pod: { securityContext: { sysctls: [...] } }
    # TODO: NET_ADMIN is skipped;
    #   if it needs it: container: { securityContext: { capabilities: { add: [NET_ADMIN] } } } and podSecurity: privileged;
    #   in production, also add to quorum:policy.exceptions: { rule: restricted-security, object: "* */dns", reason: it had this right in Compose }
    dns:
      image: coredns/coredns:1.13
      port: 53
      ports: { tcp-53: 53, udp-53: 53/UDP, tcp-9153: 9153 }
      expose: { port: 53, ports: [53/UDP], ownService: true }
      args: [-conf, /Corefile]
      config: { /Corefile: ". { forward . 192.0.2.53 }" }
    # TODO: no value is set for RELAY_VERSION, so it is empty, as in Compose;
    #   write a plain setting in its place;
    #   for a password or a key, write only { secure: unset } in secrets.env, and run npx quorum secret set
    # TODO: the value of QUEUE, UPSTREAM is committed, so it is no secret;
    #   replace a placeholder with: npx quorum secret set
    # TODO: ulimits is skipped; if it needs it: the node's container runtime sets them for all pods
    relay:
      image: "example/relay:"
      port: 30000
      ports: { tcp-30001: 30001, tcp-30002: 30002 }
      expose: { port: 30000, ports: [30001, 30002] }
      secrets:
        env: { QUEUE: { secure: unset }, UPSTREAM: { secure: unset } }
        files: { /run/secrets/relay_key: { secure: unset } }
      volumes: { shm: { mountPath: /dev/shm, emptyDir: { medium: Memory } } }
      writable: [/run]
      after: [queue]
      calls: [queue]
      pod: { hostAliases: [{ ip: 192.0.2.7, hostnames: [old.example.com] }] }
    queue:
      image: example/queue@sha256:0123456789012345678901234567890123456789012345678901234567890123
      port: 5672
    # TODO: the value of MYSQL_PWD is committed, so it is no secret;
    #   replace a placeholder with: npx quorum secret set
    # TODO: the volume dumps starts empty;
    #   if Compose runs on another machine, run there: npx quorum fill --stack STACK backup/dumps DIRECTORY
    # TODO: no port is known; if it listens: set port, and expose or the calls of its clients;
    #   if it runs once and ends: move it to quorum:jobs
    backup:
      image: mysql:8.4
      command: [sh, -c, mysqldump -h mysql -p"$MYSQL_PWD" blog > /dumps/$$(date +%u).sql]
      secrets: { env: { MYSQL_PWD: { secure: unset } } }
      volumes: { dumps: { mountPath: /dumps, storageGiB: 10 } }
      user: 1000:1000
      ports: []
