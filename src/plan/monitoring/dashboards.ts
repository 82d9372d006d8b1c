import {
  byKey,
  claimName,
  isMapping,
  list,
  oneProblem,
  parseJson,
  type Problem,
  problemAt,
  type UnreadableText,
} from "../util/index.ts";

/** A dashboard as it was read. */
export interface DashboardFile {
  /** Its source file, for messages. */
  readonly file: string;
  /** Its folder in Grafana, as part of names. */
  readonly folder: string;
  /** The dashboard in Grafana's JSON. */
  readonly text: string;
}

/** Dashboards of one Grafana folder, split into ConfigMaps that each fit the size limit. */
export interface DashboardFolder {
  readonly folder: string;
  /** Display name. */
  readonly title: string;
  readonly configMaps: readonly { readonly name: string; readonly data: Readonly<Record<string, string>> }[];
}

/** Datasources of a stack, by the UIDs that dashboards use. */
export const datasourceUids = ["prometheus", "loki", "zipkin", "alertmanager"] as const;
export type DatasourceUid = (typeof datasourceUids)[number];

/** Folder of the user's own dashboards. */
export const ownFolder = "own";

/** Grafana's own: its annotations, its sample data, and the results of other queries or panels of the same dashboard. */
const builtIn = ["grafana", "-- Grafana --", "-- Mixed --", "-- Dashboard --"];
const uidPattern = /^[A-Za-z0-9_-]{1,40}$/;
/** Maximum content of one ConfigMap, in bytes: the API server accepts 1 MiB, including names and labels. */
const freeBytes = 900 * 1024;

interface Dashboard {
  readonly uid?: unknown;
  readonly title?: unknown;
  readonly panels?: unknown;
  readonly templating?: unknown;
}

/**
 * All problems in dashboards, by file; `data/dashboards` and the user's are checked together.
 *
 * @param own uids of the user's own datasources
 */
export function dashboardProblems(files: readonly DashboardFile[], own: readonly string[] = []): Problem[] {
  const uids = [...datasourceUids, ...own];
  const owners = new Map<string, string>();
  return files.flatMap(({ file, text }): Problem[] => {
    const bytes = Buffer.byteLength(text);
    if (bytes > freeBytes)
      return oneProblem(file, {
        rule: `has ${Math.ceil(bytes / 1024)} KiB, but the maximum size of a dashboard is ${freeBytes / 1024} KiB`,
        fix: "split it",
      });
    const dashboard = parsed(text);
    if (typeof dashboard === "string") return [problemAt(file, dashboard)];
    return [
      ...identityProblems(file, dashboard, owners),
      ...panelProblems(file, dashboard),
      ...datasourceProblems(file, dashboard, uids),
    ];
  });
}

/** @returns the dashboard, or the problem with its JSON */
function parsed(text: string): Dashboard | string {
  let value: unknown;
  try {
    value = parseJson(text, "the dashboard");
  } catch (error) {
    return `is not valid JSON: ${(error as UnreadableText).fault}; export the dashboard again`;
  }
  if (!isMapping(value)) return "is not a dashboard, which is a JSON object; export the dashboard again";
  if (isMapping(value["spec"]) || isMapping(value["dashboard"]))
    return "has the dashboard inside another object; export it in the classic format, which has the fields uid, title and panels at the top level";
  return value;
}

function identityProblems(file: string, { uid, title }: Dashboard, owners: Map<string, string>): Problem[] {
  const problems: Problem[] = [];
  if (typeof uid !== "string" || !uidPattern.test(uid)) {
    const value = uid === undefined ? null : JSON.stringify(uid);
    const details = {
      value,
      rule: "it is used in links, so it must be 1 to 40 letters, digits, hyphens and underscores",
      fix: "set a permanent one",
    };
    problems.push(problemAt(`${file}: uid`, details));
  } else {
    const other = claimName(owners, uid, file);
    if (other !== undefined)
      problems.push(
        problemAt(`${file}: uid`, {
          value: `"${uid}"`,
          rule: `${other} already has that uid`,
          fix: "change one of them",
        }),
      );
  }
  if (typeof title !== "string" || title.trim() === "")
    problems.push(
      problemAt(`${file}: title`, { value: null, rule: "users find a dashboard by its title", fix: "set one" }),
    );
  return problems;
}

function panelProblems(file: string, { panels }: Dashboard): Problem[] {
  const titles = new Map<unknown, string>();
  return panelsOf(panels).flatMap((panel): Problem[] => {
    const { id, title } = panel;
    const name = typeof title === "string" && title !== "" ? `"${title}"` : "a panel without a title";
    if (id === undefined || id === null) return [];
    const other = claimName(titles, id, name);
    if (other === undefined) return [];
    return oneProblem(`${file}: panels`, {
      rule: `has id ${JSON.stringify(id)} for ${other} and for ${name}`,
      fix: "change one of them",
    });
  });
}

/** Panels, including those inside rows. */
function panelsOf(panels: unknown): Record<string, unknown>[] {
  if (!Array.isArray(panels)) return [];
  return panels.filter(isMapping).flatMap((panel) => [panel, ...panelsOf(panel["panels"])]);
}

function datasourceProblems(file: string, dashboard: Dashboard, uids: readonly string[]): Problem[] {
  const variables = variablesOf(dashboard.templating);
  const known = [...uids, ...builtIn, ...variables.flatMap((name) => [`$${name}`, `\${${name}}`])];
  const unknown = [...new Set(datasourcesIn(dashboard))].filter((uid) => !known.includes(uid)).sort();
  return unknown.map((uid) =>
    problemAt(`${file}: datasource`, {
      value: `"${uid}"`,
      rule: `a stack has ${list(uids, "or")}`,
      fix: "set one of these uids, or a variable of the dashboard",
    }),
  );
}

/** Template variables that select a datasource. */
function variablesOf(templating: unknown): string[] {
  const variables = isMapping(templating) ? templating["list"] : [];
  return (Array.isArray(variables) ? variables : [])
    .filter(isMapping)
    .flatMap(({ name, type }) => (type === "datasource" && typeof name === "string" ? [name] : []));
}

/** UID of each datasource that a dashboard refers to; one without a name is the default. */
export function datasourcesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(datasourcesIn);
  if (!isMapping(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    if (key !== "datasource") return datasourcesIn(inner);
    const uid = isMapping(inner) ? inner["uid"] : inner;
    return typeof uid === "string" ? [uid] : [];
  });
}

/**
 * Splits dashboards, which are already checked, into folders and ConfigMaps.
 *
 * @param prefix of the ConfigMaps' names
 */
export function planDashboards(files: readonly DashboardFile[], prefix = "grafana-dashboards"): DashboardFolder[] {
  const folders = Map.groupBy(files, ({ folder }) => folder);
  return [...folders]
    .sort(byKey)
    .map(([folder, own]) => ({ folder, title: titleOf(folder), configMaps: packed(`${prefix}-${folder}`, own) }));
}

/** Packs dashboards in the order of their UIDs, each into the first ConfigMap with enough space. */
function packed(name: string, files: readonly DashboardFile[]): DashboardFolder["configMaps"] {
  const maps: { bytes: number; readonly data: Record<string, string> }[] = [];
  const byUid = files
    .map(({ text }): [string, string] => [String((parseJson(text, "the dashboard") as Dashboard).uid), text])
    .sort(byKey);
  for (const [uid, text] of byUid) {
    const bytes = Buffer.byteLength(text);
    let map = maps.find((each) => each.bytes + bytes <= freeBytes);
    if (map === undefined) maps.push((map = { bytes: 0, data: {} }));
    map.bytes += bytes;
    map.data[`${uid}.json`] = text;
  }
  return maps.map(({ data }, index) => ({
    name: `${name}${index === 0 ? "" : `-${index + 1}`}`,
    data,
  }));
}

function titleOf(folder: string): string {
  const words = folder.replaceAll("-", " ");
  return `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
}
