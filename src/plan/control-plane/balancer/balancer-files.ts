import type { BalancerHost, BalancerPlan } from "../layout/index.ts";
import { balancerHealthPort, balancerMetricsPort } from "./balancer.ts";
import { contentHash, shellText } from "../../util/index.ts";

/** Placeholder for an interface name that only the host can determine. */
export const interfacePlaceholder = "@INTERFACE@";
/** Placeholder for kube-vip's kubeconfig: only the host knows which administrator kubeconfig to use. */
export const kubeconfigPlaceholder = "@KUBECONFIG@";

/** @see https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability/ : watches live for hours. */
const sessionTimeout = "3h";
/**
 * Seconds between two VRRP advertisements of the host that has the address. After three missed intervals and a fraction, a backup
 * takes over: before a client retransmits its SYN for the third time, while a host that is busy for half a second keeps the address.
 */
const messageSeconds = 0.25;
/**
 * Reduces the priority of a host whose API server is not ready: below all healthy hosts. A host without HAProxy does
 * not participate at all.
 */
const unreadyWeight = -50;

/**
 * HAProxy's configuration on one host: TLS is passed through to the API servers. It uses the API servers that are
 * ready. If none is, as when etcd has lost its quorum, it uses any that accepts connections, which still serves reads
 * from its cache.
 */
export function haproxyConfig(balancer: BalancerPlan, host: BalancerHost): string {
  return haproxyText(balancer, host, haproxyConfigHash(balancer, host));
}

/** HAProxy's response at /config once it runs with this configuration. */
export function haproxyConfigHash(balancer: BalancerPlan, host: BalancerHost): string {
  return contentHash({ config: haproxyText(balancer, host, "") });
}

function haproxyText({ port, servers, readyPath, metrics }: BalancerPlan, host: BalancerHost, hash: string): string {
  const check =
    "check check-ssl check-sni kubernetes verify required verifyhost kubernetes ca-file /etc/haproxy/ca.crt inter 1s fall 3 rise 2";
  // Connections to a failed host are closed after this time, so that the client retries: health checks take longer to detect it.
  const passedOn = "tcp-ut 1500ms";
  const own = servers.filter((server) => server.host === host.name);
  // Its own API servers first: a host that has just taken over the address of a failed host does not know yet that the
  // API servers there are down, and would otherwise send them the first request.
  const chain = [...own, ...servers.filter((server) => !own.includes(server))];
  return `global
  log stdout format raw local0 notice
  maxconn 8000
  # After a reload the old process keeps its connections this long.
  hard-stop-after 30s

defaults
  log global
  mode tcp
  option dontlognull
  option clitcpka
  option srvtcpka
  # A connection to a host that is gone goes to another at once.
  option redispatch 1
  retries 3
  timeout connect 1s
  timeout check 2s
  timeout client ${sessionTimeout}
  timeout server ${sessionTimeout}
  timeout tunnel ${sessionTimeout}

frontend kubernetes-api
  bind :${port}
  use_backend ready if { nbsrv(ready) gt 0 }
  default_backend answering

# In turn, and not where the fewest connections are: that would be a host that has just died. Until that is known, a call that
# is sent there goes to another before its client gives up.
backend ready
  balance roundrobin
  timeout connect 400ms
${chain.map((server) => `  server ${server.name} ${server.address}:${server.port} track asked/${server.name} on-marked-down shutdown-sessions ${passedOn}`).join("\n")}

# Asked over TLS and without credentials, as the API server tells everybody whether it is ready. Who is busy may take longer for it.
backend asked
  option httpchk
  http-check send meth GET uri ${readyPath} ver HTTP/1.1 hdr Host kubernetes
  http-check expect status 200
${servers.map((server) => `  server ${server.name} ${server.address}:${server.port} ${check}`).join("\n")}

backend answering
  balance roundrobin
  timeout connect 400ms
  option tcp-check
${chain.map((server) => `  server ${server.name} ${server.address}:${server.port} check inter 1s fall 2 rise 1 ${passedOn}`).join("\n")}

# For this host alone: its probes, and keepalived.
frontend health
  mode http
  no log
  bind 127.0.0.1:${balancerHealthPort}
  timeout client 5s
  http-request return status 200 content-type text/plain string "${hash}" if { path /config }
  http-request return status 200 content-type text/plain string ok if { path /healthz }
${own.map(({ name }) => `  http-request return status 200 content-type text/plain string ready if { path /api-server } { srv_is_up(ready/${name}) }`).join("\n")}
  http-request return status 503 content-type text/plain string unready
${metrics ? metricsText(host) : ""}`;
}

/** Serves only metrics, with a connection limit that is enough for Prometheus: additional clients wait. */
function metricsText({ address }: BalancerHost): string {
  return `
frontend metrics
  mode http
  no log
  maxconn 20
  bind ${address}:${balancerMetricsPort}
  timeout client 10s
  http-request use-service prometheus-exporter if { path /metrics }
  http-request return status 404 content-type text/plain string "there is /metrics"
`;
}

/**
 * keepalived's configuration on one host. Peers are listed, so that no multicast is needed, and advertisements are accepted only from the
 * same network segment (a TTL of 255, which no router passes on). There is no password: VRRP 3 has none, as VRRP 2 sent it unencrypted.
 *
 * The address leaves a host immediately if its HAProxy fails. A host where only the API server is not ready still serves through the
 * other hosts' API servers; after a while it hands the address to a healthy host. A recovered host waits as long before it takes the
 * address back, so that the address does not flap.
 */
export function keepalivedConfig(balancer: BalancerPlan, host: BalancerHost, device: string): string {
  const peers = balancer.hosts.filter(({ name }) => name !== host.name);
  // Without a peer list keepalived uses multicast, which is pointless on a single host.
  const unicast = `
  unicast_src_ip ${host.address}
  unicast_ttl 255
  unicast_peer {
${peers.map(({ address }) => `    ${address} min_ttl 255 max_ttl 255`).join("\n")}
  }`;
  return `global_defs {
  router_id ${host.name}
  enable_script_security
  script_user root
  vrrp_version 3
  vrrp_check_unicast_src
  vrrp_garp_master_refresh 60
  vrrp_garp_master_delay 1
}

vrrp_script haproxy {
  script "/etc/keepalived/check.sh /healthz"
  interval 1
  timeout 2
  fall 2
  rise 2
  init_fail
}

vrrp_script api-server {
  script "/etc/keepalived/check.sh /api-server"
  interval 1
  timeout 2
  fall 3
  rise 2
  weight ${unreadyWeight}
  init_fail
}

vrrp_instance kubernetes-api {
  state BACKUP
  interface ${device}
  virtual_router_id ${balancer.routerId}
  priority ${host.priority}
  advert_int ${messageSeconds}
  preempt_delay 15${peers.length === 0 ? "" : unicast}
  virtual_ipaddress {
    ${balancer.address}/32 dev ${device}
  }
  track_script {
    haproxy
    api-server
  }
}
`;
}

/** A script whose exit code tells whether this host's HAProxy returns 200 for a path. */
export const checkScript = `${shellText("hosts/check-haproxy.sh", { port: balancerHealthPort })}\n`;
