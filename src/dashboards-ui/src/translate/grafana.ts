/** The supported subset of Grafana's dashboard format. All fields are optional, as users export dashboards from many versions. */
export interface GrafanaDashboard {
  readonly uid?: string;
  readonly title?: string;
  readonly description?: string;
  readonly refresh?: string | false;
  readonly time?: { readonly from?: string };
  readonly templating?: { readonly list?: readonly GrafanaVariable[] };
  readonly panels?: readonly GrafanaPanel[];
}

export interface GrafanaVariable {
  readonly name: string;
  readonly type: string;
  readonly label?: string | null;
  readonly description?: string | null;
  readonly hide?: number | string;
  readonly datasource?: GrafanaDatasource;
  readonly query?: unknown;
  readonly regex?: string;
  readonly sort?: number;
  readonly multi?: boolean;
  readonly includeAll?: boolean;
  readonly allValue?: string | null;
  readonly current?: { readonly value?: unknown };
  readonly options?: readonly { readonly text?: unknown; readonly value?: unknown }[];
}

/** Old dashboards have only the UID. */
export type GrafanaDatasource = string | { readonly type?: string; readonly uid?: string } | null;

export interface GrafanaPanel {
  readonly id?: number;
  readonly type: string;
  readonly title?: string;
  readonly description?: string;
  readonly gridPos?: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly datasource?: GrafanaDatasource;
  readonly targets?: readonly GrafanaTarget[];
  readonly fieldConfig?: {
    readonly defaults?: GrafanaField;
    readonly overrides?: readonly {
      readonly matcher: { readonly id: string; readonly options?: unknown };
      readonly properties: readonly { readonly id: string; readonly value?: unknown }[];
    }[];
  };
  readonly options?: GrafanaOptions;
  readonly transformations?: readonly { readonly id: string; readonly options?: Record<string, unknown> }[];
  readonly links?: readonly GrafanaLink[];
  /** Panels of a collapsed row. */
  readonly panels?: readonly GrafanaPanel[];
  readonly collapsed?: boolean;
  /** Variable for whose values a row is repeated. */
  readonly repeat?: string;
}

export interface GrafanaTarget {
  readonly refId?: string;
  readonly expr?: string;
  readonly legendFormat?: string;
  readonly hide?: boolean;
  readonly datasource?: GrafanaDatasource;
  readonly interval?: string;
}

export interface GrafanaField {
  readonly unit?: string;
  readonly decimals?: number | null;
  /** Text for empty results. */
  readonly noValue?: string;
  readonly min?: number | null;
  readonly max?: number | null;
  readonly thresholds?: GrafanaThresholds;
  readonly mappings?: readonly GrafanaMapping[];
  readonly links?: readonly GrafanaLink[];
  readonly custom?: {
    readonly drawStyle?: string;
    readonly fillOpacity?: number;
    readonly lineWidth?: number;
    readonly spanNulls?: boolean | number;
    readonly stacking?: { readonly mode?: string };
    readonly thresholdsStyle?: { readonly mode?: string };
    readonly axisLabel?: string;
  };
}

export interface GrafanaThresholds {
  readonly mode?: string;
  readonly steps?: readonly { readonly color: string; readonly value: number | null }[];
}

export interface GrafanaMapping {
  readonly type: string;
  readonly options?: unknown;
}

export interface GrafanaLink {
  readonly title?: string;
  readonly url?: string;
  readonly targetBlank?: boolean;
}

interface GrafanaOptions {
  readonly content?: string;
  readonly mode?: string;
  readonly colorMode?: string;
  readonly graphMode?: string;
  readonly reduceOptions?: { readonly calcs?: readonly string[] };
  readonly legend?: {
    readonly showLegend?: boolean;
    readonly displayMode?: string;
    readonly placement?: string;
    readonly calcs?: readonly string[];
  };
  readonly sortBy?: readonly { readonly displayName?: string; readonly desc?: boolean }[];
}
