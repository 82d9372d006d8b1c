import { datasourceAddress, type OwnDatasource } from "../monitoring/index.ts";
import { parts } from "../catalog/index.ts";
import {
  anyAddressAt,
  type Connection,
  outboundOf,
  type SecuredPods,
  service,
  tcp,
  toAddress,
} from "../calls/index.ts";
import { type PortedService, portsOf } from "../services/index.ts";

/** Stack settings that determine which servers Grafana queries in addition to the monitoring components. */
export interface DatasourceInputs {
  readonly services: Readonly<Record<string, PortedService & SecuredPods>>;
  readonly monitoring: {
    readonly grafana: {
      readonly enabled: boolean;
      readonly datasources?: readonly OwnDatasource[] | undefined;
      readonly plugins?: readonly string[] | undefined;
    };
  };
}

/** Grafana's plugin catalog, which has no stable address. */
const catalog = anyAddressAt(443);

/** Connections from Grafana to the user's own datasources, and to download their plugins. */
export function datasourceConnections({ services, monitoring }: DatasourceInputs): Connection[] {
  const { enabled, datasources = [], plugins = [] } = monitoring.grafana;
  if (!enabled) return [];
  const own = parts.grafana.pods;
  const key = "quorum:monitoring.grafana";
  const connections = datasources.flatMap(({ name, url }): Connection[] => {
    const { host, port } = datasourceAddress(url);
    const reason = `${key}.datasources (${name})`;
    const callee = services[host];
    if (callee !== undefined)
      return portsOf(callee).map((item) => ({
        ...tcp(own, service(host, callee), item.port, reason),
        protocol: item.protocol,
      }));
    return port === undefined ? [] : [toAddress(own, `${host}:${port}`, reason)];
  });
  return [...connections, ...(plugins.length === 0 ? [] : outboundOf(own, [catalog], `${key}.plugins`))];
}
