import { mapStrings } from "../util/index.ts";

/** A user's own datasource, with the fields of Grafana's provisioning files. */
export interface OwnDatasource<Text = unknown> {
  /** Name that Grafana shows. */
  readonly name: string;
  /** The UID that dashboards refer to. @default the name */
  readonly uid?: string | undefined;
  /** Id of its plugin, such as `prometheus`. */
  readonly type: string;
  /** Its address: a URL or, for a database, host:port. */
  readonly url: string;
  /** User that Grafana logs in as. @default none */
  readonly user?: string | undefined;
  /** Database that is queried. @default none */
  readonly database?: string | undefined;
  readonly jsonData: Readonly<Record<string, unknown>>;
  /** Passwords and tokens. */
  readonly secureJsonData: Readonly<Record<string, Text>>;
}

/** Its parsed address. */
export interface DatasourceAddress {
  readonly scheme: string;
  readonly host: string;
  readonly port: number | undefined;
  readonly rest: string;
}

const defaultPorts: Readonly<Record<string, number>> = { "http://": 80, "https://": 443 };

/** @param url with a scheme or, as for databases, host:port */
export function datasourceAddress(url: string): DatasourceAddress {
  const [, scheme = "", host = "", port, rest = ""] =
    /^([a-z][a-z0-9+.-]*:\/\/)?([^:/]+)(?::(\d+))?(.*)$/i.exec(url) ?? [];
  return { scheme, host, port: port === undefined ? defaultPorts[scheme] : Number(port), rest };
}

export function datasourceUid({ name, uid = name }: Pick<OwnDatasource, "name" | "uid">): string {
  return uid.replaceAll(/[^A-Za-z0-9_-]/g, "-");
}

/** Key of the Secret, and name of the file, with one of its secrets. */
export function datasourceFile(datasource: Pick<OwnDatasource, "name" | "uid">, field: string): string {
  return `datasource-${datasourceUid(datasource)}-${field}`;
}

/** All secrets of datasources by their files. */
export function datasourceSecrets<Text>(all: readonly OwnDatasource<Text>[]): Record<string, Text> {
  return Object.fromEntries(
    all.flatMap((item) =>
      Object.entries(item.secureJsonData).map(([field, value]) => [datasourceFile(item, field), value] as const),
    ),
  );
}

/**
 * Grafana's provisioning of the user's datasources.
 *
 * @param secrets directory with the files of `datasourceSecrets`
 * @param namespaces of the stack's services, by their names: Grafana is in another one
 */
export function provisionedDatasources(
  all: readonly OwnDatasource[],
  secrets: string,
  namespaces: Readonly<Record<string, string>>,
): object[] {
  return all.map((item) => {
    const { name, type, url, user, database, jsonData, secureJsonData } = item;
    const { scheme, host, port, rest } = datasourceAddress(url);
    const namespace = namespaces[host];
    const inside = `${scheme}${host}.${namespace ?? ""}.svc${port === undefined ? "" : `:${port}`}${rest}`;
    const fields = { user, database, url: namespace === undefined ? url : inside, jsonData };
    return {
      name,
      uid: datasourceUid(item),
      type,
      orgId: 1,
      access: "proxy",
      editable: false,
      ...(literal(fields) as object),
      ...(Object.keys(secureJsonData).length > 0 && {
        secureJsonData: Object.fromEntries(
          Object.keys(secureJsonData).map((field) => [field, `$__file{${secrets}/${datasourceFile(item, field)}}`]),
        ),
      }),
    };
  });
}

/** Grafana would treat a `$` as the start of an environment variable. */
const literal = (value: unknown) => mapStrings(value, (text) => text.replaceAll("$", "$$$$"));
