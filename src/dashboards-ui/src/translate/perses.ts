/**
 * The subset of Perses' format that is used here. It is declared separately because Perses' packages are installed only for this
 * page, whose type check compares both.
 */
export interface PersesDashboard {
  kind: "Dashboard";
  metadata: { name: string; project: string; version: number };
  spec: {
    display: { name: string; description?: string };
    duration: Duration;
    refreshInterval: Duration;
    variables: PersesVariable[];
    panels: Record<string, PersesPanel>;
    layouts: PersesLayout[];
  };
}

export type Duration = `${number}${"s" | "m" | "h" | "d" | "w" | "y"}`;

export interface Definition {
  kind: string;
  spec: Record<string, unknown>;
}

export interface PersesPanel {
  kind: "Panel";
  spec: {
    display: { name: string; description?: string };
    plugin: Definition;
    queries: PersesQuery[];
    links?: { name: string; url: string; targetBlank: boolean; renderVariables: boolean }[];
  };
}

export interface PersesQuery {
  kind: "TimeSeriesQuery";
  spec: { plugin: { kind: "PrometheusTimeSeriesQuery"; spec: PrometheusQuery } };
}

export interface PrometheusQuery extends Record<string, unknown> {
  query: string;
  seriesNameFormat?: string;
  minStep?: string;
}

export interface PersesLayout {
  kind: "Grid";
  spec: {
    display?: { title: string; collapse: { open: boolean } };
    items: { x: number; y: number; width: number; height: number; content: { $ref: `#/spec/panels/${string}` } }[];
    repeatVariable?: string;
  };
}

interface VariableDisplay {
  name: string;
  description?: string;
  hidden: boolean;
}

export type PersesVariable =
  | {
      kind: "ListVariable";
      spec: {
        name: string;
        display: VariableDisplay;
        allowMultiple: boolean;
        allowAllValue: boolean;
        customAllValue?: string;
        defaultValue?: string | string[];
        sort?: string;
        plugin: Definition;
      };
    }
  | { kind: "TextVariable"; spec: { name: string; display: VariableDisplay; value: string; constant?: boolean } };

/** Number format. `date` is supported only by this page's table. */
export interface Format {
  unit: string;
  decimalPlaces?: number;
  shortValues?: boolean;
}

export interface Thresholds {
  defaultColor: string;
  steps: { value: number; color: string }[];
}

export interface Mapping {
  kind: "Value" | "Range" | "Regex" | "Misc";
  spec: Record<string, unknown> & { result: { value: string; color?: string } };
}
