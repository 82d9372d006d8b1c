services:
  agent:
    image: portainer/agent:2.33
    privileged: true
    pid: host
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
      - /etc/localtime:/etc/localtime:ro
  dns:
    image: coredns/coredns:1.13
    network_mode: host
    cap_add: [NET_ADMIN]
    ports: ["53:53/udp", "53:53/tcp", "9153"]
    command: -conf /Corefile
    configs: [{ source: corefile, target: /Corefile }]
    sysctls: { net.core.somaxconn: 1024 }
    user: coredns
  relay:
    image: example/relay:${RELAY_VERSION}
    ports: ["30000-30002:30000-30002"]
    depends_on: [agent, queue]
    environment: { QUEUE: "amqp://guest:guest@queue:5672", UPSTREAM: "https://me:pw4711@api.example.com" }
    secrets: [relay_key]
    shm_size: 1gb
    tmpfs: /run
    read_only: true
    extra_hosts: ["host.docker.internal:host-gateway", "old.example.com:192.0.2.7"]
    ulimits: { nofile: 65536 }
  queue:
    image: example/queue@sha256:0123456789012345678901234567890123456789012345678901234567890123
  backup:
    image: mysql:8.4
    user: "1000:1000"
    restart: "no"
    entrypoint: sh -c 'mysqldump -h mysql -p"$$MYSQL_PWD" blog > /dumps/$$(date +%u).sql'
    environment: { MYSQL_PWD: root-secret }
    volumes: ["/srv/dumps:/dumps"]
configs: { corefile: { content: ". { forward . 192.0.2.53 }" } }
secrets: { relay_key: { file: ./relay.key } }
