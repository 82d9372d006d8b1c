import type { AbsoluteTimeRange } from "@perses-dev/core";
import type {
  DatasourcePlugin,
  GetVariableOptionsContext,
  TimeSeriesQueryPlugin,
  VariableOption,
  VariablePlugin,
} from "@perses-dev/plugin-system";
import { parseVariables, replaceVariables } from "@perses-dev/plugin-system";
// Single files, as the whole module includes editors for all settings.
import {
  getPrometheusTimeRange,
  instantQuery,
  labelNames,
  labelValues,
  type PrometheusClient,
  rangeQuery,
} from "@perses-dev/prometheus-plugin/lib/model";
import { getTimeSeriesData } from "@perses-dev/prometheus-plugin/lib/plugins/prometheus-time-series-query/get-time-series-data";
import { prometheusUrl } from "./prometheus-url.tsx";
import { QueryText } from "./query-text.tsx";
import type { PrometheusQuery } from "./translate/perses.ts";

/** Retries after connection failures, as when a machine changes its network or a pod is replaced. */
async function persistently<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
  for (const milliseconds of [300, 1500]) {
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, milliseconds));
  }
  return ask();
}

export const PrometheusDatasource: DatasourcePlugin = {
  createInitialOptions: () => ({}),
  createClient: (): Partial<PrometheusClient> => {
    const options = { datasourceUrl: prometheusUrl };
    return {
      options,
      instantQuery: (params) => persistently(() => instantQuery(params, options)),
      rangeQuery: (params) => persistently(() => rangeQuery(params, options)),
      labelNames: (params) => persistently(() => labelNames(params, options)),
      labelValues: (params) => persistently(() => labelValues(params, options)),
    };
  },
};

export const PrometheusTimeSeriesQuery: TimeSeriesQueryPlugin<PrometheusQuery> = {
  createInitialOptions: () => ({ query: "" }),
  OptionsEditorComponent: QueryText,
  getTimeSeriesData: (spec, context) =>
    getTimeSeriesData({ ...spec, query: withRange(spec.query, context.timeRange) } as never, context),
  dependsOn: ({ query, seriesNameFormat = "" }) => ({ variables: parseVariables(query + seriesNameFormat) }),
};

/** Grafana's variables for the time range, which Perses does not have. */
function withRange(query: string, { start, end }: AbsoluteTimeRange): string {
  const seconds = Math.max(1, Math.round((end.getTime() - start.getTime()) / 1000));
  return query
    .replace(/\$(__range_ms\b|\{__range_ms\})/g, String(seconds * 1000))
    .replace(/\$(__range_s\b|\{__range_s\})/g, String(seconds))
    .replace(/\$(__range\b|\{__range\})/g, `${seconds}s`);
}

interface ListSpec {
  /** Filters values, and extracts a part of them with its first group. */
  readonly regex?: string;
}

function chosen(values: readonly VariableOption[], { regex }: ListSpec): VariableOption[] {
  if (regex === undefined) return [...values];
  const [, body = regex, flags = ""] = /^\/(.*)\/(\w*)$/s.exec(regex) ?? [];
  const pattern = new RegExp(body, flags.replace("g", ""));
  return values.flatMap(({ value, label }) => {
    const match = pattern.exec(value);
    if (match === null) return [];
    return [match[1] === undefined ? { value, label } : { value: match[1], label: match[1] }];
  });
}

export const PrometheusLabelValuesVariable: VariablePlugin<
  ListSpec & { readonly labelName: string; readonly matchers: readonly string[] }
> = {
  createInitialOptions: () => ({ labelName: "", matchers: [] }),
  dependsOn: ({ matchers }) => ({ variables: matchers.flatMap(parseVariables) }),
  getVariableOptions: async (spec, { datasourceStore, variables, timeRange }: GetVariableOptionsContext) => {
    const client = await datasourceStore.getDatasourceClient<PrometheusClient>({ kind: "PrometheusDatasource" });
    const { data = [] } = await client.labelValues({
      labelName: spec.labelName,
      "match[]": spec.matchers.map((matcher) => replaceVariables(matcher, variables)),
      ...getPrometheusTimeRange(timeRange),
    });
    return {
      data: chosen(
        data.map((value) => ({ value, label: value })),
        spec,
      ),
    };
  },
};

export const StaticListVariable: VariablePlugin<ListSpec & { readonly values: readonly VariableOption[] }> = {
  createInitialOptions: () => ({ values: [] }),
  getVariableOptions: async (spec) => ({ data: chosen(spec.values, spec) }),
};
