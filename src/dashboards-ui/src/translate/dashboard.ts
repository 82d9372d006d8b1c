import type { GrafanaDashboard, GrafanaPanel } from "./grafana.ts";
import { panelOf } from "./panels.ts";
import type { Duration, PersesDashboard, PersesLayout, PersesPanel } from "./perses.ts";
import { variablesOf } from "./variables.ts";

/** Converts a Grafana dashboard to Perses. Unsupported panels are replaced with an explanation. */
export function translate({
  uid = "",
  title = uid,
  description,
  refresh,
  time,
  templating,
  panels = [],
}: GrafanaDashboard): PersesDashboard {
  const variables = templating?.list ?? [];
  const names = variables.map(({ name }) => name);
  const translated: Record<string, PersesPanel> = {};
  const layouts: PersesLayout[] = rowsOf(panels).map(({ row, inside }) => ({
    kind: "Grid",
    spec: {
      ...(row !== undefined && { display: { title: row.title ?? "", collapse: { open: row.collapsed !== true } } }),
      ...(row?.repeat && { repeatVariable: row.repeat }),
      items: inside.map((panel) => {
        const key = `panel-${Object.keys(translated).length + 1}`;
        translated[key] = panelOf(panel, names);
        const { x, y, w, h } = panel.gridPos ?? { x: 0, y: 0, w: 12, h: 8 };
        return { x, y, width: w, height: h, content: { $ref: `#/spec/panels/${key}` } };
      }),
    },
  }));
  return {
    kind: "Dashboard",
    metadata: { name: uid, project: "quorum", version: 0 },
    spec: {
      display: { name: title, ...(description && { description }) },
      duration: duration(/^now-(\w+)$/.exec(time?.from ?? "")?.[1], "1h"),
      refreshInterval: duration(refresh || undefined, "0s"),
      variables: variablesOf(variables),
      panels: translated,
      layouts,
    },
  };
}

/** Panels by row; those before the first row have none. */
function rowsOf(panels: readonly GrafanaPanel[]): { row?: GrafanaPanel; inside: GrafanaPanel[] }[] {
  const rows: { row?: GrafanaPanel; inside: GrafanaPanel[] }[] = [{ inside: [] }];
  for (const panel of panels) {
    if (panel.type === "row") rows.push({ row: panel, inside: [...(panel.panels ?? [])] });
    else rows.at(-1)?.inside.push(panel);
  }
  return rows.filter(({ inside }) => inside.length > 0);
}

function duration(text: string | undefined, otherwise: Duration): Duration {
  return text !== undefined && /^\d+[smhdwy]$/.test(text) ? (text as Duration) : otherwise;
}
