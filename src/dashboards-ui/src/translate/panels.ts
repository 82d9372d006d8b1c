import { mappingsOf, plainColor, thresholdsOf } from "./colors.ts";
import { asksPrometheus, isPrometheus, subjectOf } from "./datasources.ts";
import type { GrafanaField, GrafanaPanel } from "./grafana.ts";
import type { Definition, Format, PersesPanel, PersesQuery } from "./perses.ts";
import { tableOf } from "./table.ts";
import { formatOf } from "./units.ts";
import { withVariables } from "./variables.ts";

/** Grafana's text panel, in the custom panel of this page. */
export interface NoteSpec {
  text: string;
  markdown: boolean;
  /** Alternative tool, if the stack has it. */
  see?: "logs" | "traces" | "grafana";
  /** Query for that tool. */
  query?: string;
}

/** Calculations that reduce a series to one number, by Grafana's names. */
const calculations: Readonly<Record<string, string>> = {
  lastNotNull: "last-number",
  last: "last",
  firstNotNull: "first-number",
  first: "first",
  mean: "mean",
  sum: "sum",
  min: "min",
  max: "max",
};

/** @param variables names of the dashboard's variables */
export function panelOf(panel: GrafanaPanel, variables: readonly string[]): PersesPanel {
  const { title = "", description, links = [] } = panel;
  const drawn = asksPrometheus(panel) ? drawnPanel(panel) : undefined;
  const { noValue } = panel.fieldConfig?.defaults ?? {};
  return {
    kind: "Panel",
    spec: {
      display: { name: title, ...(description && { description }) },
      plugin:
        drawn === undefined
          ? { kind: "Note", spec: { ...noteOf(panel, variables) } }
          : { ...drawn, spec: { ...drawn.spec, ...(noValue && { noValue }) } },
      queries: drawn === undefined ? [] : queriesOf(panel, variables),
      ...(links.length > 0 && {
        links: links.map((link) => ({
          name: link.title ?? "",
          url: link.url ?? "",
          targetBlank: link.targetBlank ?? false,
          renderVariables: true,
        })),
      }),
    },
  };
}

function drawnPanel(panel: GrafanaPanel): Definition | undefined {
  const field = panel.fieldConfig?.defaults ?? {};
  switch (panel.type) {
    case "timeseries":
    case "graph":
    case "barchart":
      return { kind: "TimeSeriesChart", spec: timeSeriesOf(panel, field) };
    case "stat":
    case "gauge":
    case "bargauge":
    case "singlestat":
      return { kind: "StatChart", spec: statOf(panel, field) };
    case "table":
    case "table-old":
      return { kind: "Table", spec: { ...tableOf(panel) } };
    case "state-timeline":
    case "status-history":
      return { kind: "StatusHistoryChart", spec: { mappings: mappingsOf(field.mappings), legend: bottom } };
    default:
      return undefined;
  }
}

const bottom = { position: "bottom", mode: "list" };

function timeSeriesOf({ type, options }: GrafanaPanel, field: GrafanaField): Definition["spec"] {
  const { min, max, custom = {}, thresholds } = field;
  const legend = options?.legend;
  const values = (legend?.calcs ?? []).flatMap((calc) => calculations[calc] ?? []);
  const { steps } = thresholdsOf(thresholds);
  const isDrawn = (custom.thresholdsStyle?.mode ?? "off") !== "off" && steps.length > 0;
  return {
    ...(legend?.showLegend !== false && {
      legend: {
        position: legend?.placement === "right" ? "right" : "bottom",
        mode: legend?.displayMode === "table" ? "table" : "list",
        ...(values.length > 0 && { values }),
      },
    }),
    yAxis: {
      ...axisOf(formatOf(field).format, custom.axisLabel),
      ...(typeof min === "number" && { min }),
      ...(typeof max === "number" && { max }),
    },
    ...(isDrawn && { thresholds: { steps } }),
    visual: {
      display: custom.drawStyle === "bars" || type === "barchart" ? "bar" : "line",
      lineWidth: custom.lineWidth ?? 1,
      areaOpacity: (custom.fillOpacity ?? 0) / 100,
      stack: custom.stacking?.mode === undefined || custom.stacking.mode === "none" ? "none" : "all",
      connectNulls: custom.spanNulls === true,
    },
  };
}

/** Long units are written once, beside the axis: at each of its numbers, they would take a third of a phone's width. */
function axisOf(format: Format, label: string | undefined): { format: Format; show?: true; label?: string } {
  const isLong = /^(?!bytes|bits)\w+\/sec$/.test(format.unit);
  if (!isLong) return { format, ...(label && { show: true, label }) };
  return { format: { ...format, unit: "decimal", shortValues: true }, show: true, label: label || format.unit };
}

function statOf({ type, options }: GrafanaPanel, field: GrafanaField): Definition["spec"] {
  const calculation = calculations[options?.reduceOptions?.calcs?.[0] ?? "lastNotNull"] ?? "last-number";
  const isColored = type !== "stat" || options?.colorMode !== "none";
  const mappings = mappingsOf(field.mappings);
  return {
    calculation,
    format: formatOf(field).format,
    thresholds: isColored ? thresholdsOf(field.thresholds) : { defaultColor: plainColor, steps: [] },
    ...(mappings.length > 0 && { mappings }),
    ...(type === "stat" && options?.graphMode !== "none" && { sparkline: {} }),
  };
}

function queriesOf({ type, targets = [], datasource, fieldConfig }: GrafanaPanel, variables: readonly string[]) {
  // The table applies the factor itself, as each column has its own unit.
  const factor = type === "table" ? 1 : formatOf(fieldConfig?.defaults).factor;
  return targets
    .filter((target) => target.hide !== true && isPrometheus(target.datasource ?? datasource))
    .map(({ expr = "", legendFormat, interval }): PersesQuery => {
      const query = withVariables(expr, variables);
      const isNamed = legendFormat !== undefined && legendFormat !== "" && legendFormat !== "__auto";
      return {
        kind: "TimeSeriesQuery",
        spec: {
          plugin: {
            kind: "PrometheusTimeSeriesQuery",
            spec: {
              query: factor === 1 ? query : `(${query}) * ${factor}`,
              ...(isNamed && { seriesNameFormat: withVariables(legendFormat, variables) }),
              ...(interval && { minStep: interval }),
            },
          },
        },
      };
    });
}

function noteOf(panel: GrafanaPanel, variables: readonly string[]): NoteSpec {
  const { type, options, targets = [] } = panel;
  if (type === "text") return { text: withVariables(options?.content ?? "", variables), markdown: true };
  const see = subjectOf(panel);
  const query = targets.flatMap(({ expr }) => expr ?? [])[0];
  if (see === undefined)
    return {
      text: `This page cannot draw a panel of type "${type}"; Grafana can.`,
      markdown: false,
      see: "grafana",
    };
  return {
    text: `This panel shows ${see}, and this page asks Prometheus alone, which has none.`,
    markdown: false,
    see,
    ...(query !== undefined && { query: withVariables(query, variables) }),
  };
}
