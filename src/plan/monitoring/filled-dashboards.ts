import { parseJson } from "../util/index.ts";
import { type DashboardFile, datasourcesIn, type DatasourceUid, datasourceUids } from "./dashboards.ts";
import { type Positioned, withoutGaps } from "./panel-positions.ts";

/** The data that a stack has for its dashboards. */
export interface DashboardSources {
  readonly datasources: readonly DatasourceUid[];
  /** URL of the logs UI, for a stack whose log storage Grafana cannot query. */
  readonly logsPage?: string | undefined;
  /** Whether Prometheus can ever have a result for an expression here. @default always */
  readonly canHave?: (expression: string) => boolean;
}

interface Panel extends Positioned {
  readonly type: string;
  readonly targets?: readonly { readonly expr?: string }[];
  /** Panels of a collapsed row. */
  readonly panels?: readonly Panel[];
}

interface Filled {
  readonly panels: readonly Panel[];
  readonly links?: readonly object[];
  readonly templating?: { readonly list?: readonly { readonly name: string }[] };
}

/** Minimum share of its panels that a dashboard needs to still be useful. */
const minShare = 1 / 4;

/** The built-in dashboards for a stack's data: without panels and queries for missing components, and with links to external logs. */
export function filledDashboards(files: readonly DashboardFile[], sources: DashboardSources): DashboardFile[] {
  const { logsPage } = sources;
  return files.flatMap((file) => {
    const dashboard = parseJson(file.text, "the dashboard") as Filled;
    const panels = filledPanels(dashboard.panels, sources, 0);
    if (panels.length < dashboard.panels.length * minShare) return [];
    if (panels === dashboard.panels && logsPage === undefined) return [file];
    const links = [...(dashboard.links ?? []), ...(logsPage === undefined ? [] : [linkToLogs(logsPage)])];
    const templating = { ...dashboard.templating, list: namedVariables(dashboard, panels) };
    return [{ ...file, text: JSON.stringify({ ...dashboard, templating, panels, links }) }];
  });
}

/** The template variables, without those that no longer select anything. */
function namedVariables({ templating = {} }: Filled, panels: readonly Panel[]): readonly object[] {
  const { list = [] } = templating;
  const text = JSON.stringify([panels, list]);
  return list.filter(({ name }) => new RegExp(`\\$(?:\\{${name}\\b|${name}\\b)`).test(text));
}

/** @returns the same list if nothing is removed */
function filledPanels(panels: readonly Panel[], sources: DashboardSources, top: number): readonly Panel[] {
  const filled = panels.flatMap((panel) => filledPanel(panel, sources) ?? []);
  if (filled.length === panels.length) return filled.every((panel, index) => panel === panels[index]) ? panels : filled;
  return withoutGaps(filled, top);
}

/** @returns undefined if nothing of it can be shown */
function filledPanel(panel: Panel, sources: DashboardSources): Panel | undefined {
  const { datasources, canHave = () => true } = sources;
  if (panel.panels !== undefined) {
    const panels = filledPanels(panel.panels, sources, panel.gridPos.y + 1);
    if (panels.length === 0) return undefined;
    return panels === panel.panels ? panel : { ...panel, panels };
  }
  const missing: readonly string[] = datasourceUids.filter((uid) => !datasources.includes(uid));
  const used = datasourcesIn(panel);
  if (used.some((uid) => missing.includes(uid))) return undefined;
  if (!used.includes("prometheus")) return panel;
  const { targets = [] } = panel;
  // Grafana's variables for the displayed time range appear where a duration is expected.
  const shown = targets.filter(({ expr = "" }) => canHave(expr.replace(/\$(?:__\w+|\{__\w+\})/g, "5m")));
  if (shown.length === 0) return undefined;
  return shown.length === targets.length ? panel : { ...panel, targets: shown };
}

function linkToLogs(url: string): object {
  return {
    title: "Logs",
    type: "link",
    url,
    tags: [],
    icon: "external link",
    tooltip: "Lines of pods, nodes and applications, and the cluster's events",
    asDropdown: false,
    includeVars: false,
    keepTime: false,
    targetBlank: true,
  };
}
