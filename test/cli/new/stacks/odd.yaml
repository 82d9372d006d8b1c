config:
  quorum:services:
    agent: { image: portainer/agent:2.33 }
    dns:
      image: coredns/coredns:1.13
      port: 53
      ports: { tcp-53: 53, udp-53: 53/UDP, tcp-9153: 9153 }
      expose: { port: 53, ports: [53/UDP], ownService: true }
      args: [-conf, /Corefile]
      config: { /Corefile: ". { forward . 192.0.2.53 }" }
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
      calls: [queue]
      pod: { hostAliases: [{ ip: 192.0.2.7, hostnames: [old.example.com] }] }
    queue:
      image: example/queue@sha256:0123456789012345678901234567890123456789012345678901234567890123
      port: 5672
    backup:
      image: mysql:8.4
      command: [sh, -c, mysqldump -h mysql -p"$MYSQL_PWD" blog > /dumps/$$(date +%u).sql]
      secrets: { generated: { MYSQL_PWD: backup/pwd } }
      volumes: { dumps: { mountPath: /dumps, storageGiB: 10 } }
      user: 1000:1000
      ports: []
  quorum:security: { generatedSecrets: { backup: { keys: [pwd] } } }
