import type { GrafanaMapping, GrafanaThresholds } from "./grafana.ts";
import type { Mapping, Thresholds } from "./perses.ts";

/** Neutral colour. */
export const plainColor = "#4f83b5";

/** Grafana's named colours, in tones that are readable in the light and the dark theme. */
const colors: Readonly<Record<string, string>> = {
  green: "#1f9d55",
  yellow: "#c99700",
  orange: "#e07b00",
  red: "#dc3535",
  blue: "#3b7ddd",
  purple: "#9257d6",
  text: plainColor,
  transparent: plainColor,
};

/** Converts Grafana's colour names, including light and dark tones. Other colours are unchanged. */
export function colorOf(name: string): string {
  return colors[name.replace(/^(super-light|light|semi-dark|dark)-/, "")] ?? name;
}

/** Thresholds. The first step has no value: it is the base colour. */
export function thresholdsOf({ steps = [] }: GrafanaThresholds = {}): Thresholds {
  const base = steps.find(({ value }) => value === null);
  return {
    defaultColor: base === undefined ? plainColor : colorOf(base.color),
    steps: steps.flatMap(({ color, value }) => (value === null ? [] : [{ value, color: colorOf(color) }])),
  };
}

interface Result {
  readonly text?: string;
  readonly color?: string;
}

/** Mappings of ranges, expressions and special values. */
interface SpecialOptions {
  readonly result?: Result;
  readonly from?: number | null;
  readonly to?: number | null;
  readonly pattern?: string;
  readonly match?: string;
}

/** Labels and colours of single values. */
export function mappingsOf(mappings: readonly GrafanaMapping[] = []): Mapping[] {
  return mappings.flatMap(({ type, options }): Mapping[] => {
    if (typeof options !== "object" || options === null) return [];
    const { result = {}, from, to, pattern, match } = options as SpecialOptions;
    switch (type) {
      case "value":
        return Object.entries(options as Record<string, Result>).map(([value, shown]) => ({
          kind: "Value",
          spec: { value, result: resultOf(shown, value) },
        }));
      case "range":
        return [
          {
            kind: "Range",
            spec: {
              ...(typeof from === "number" && { from }),
              ...(typeof to === "number" && { to }),
              result: resultOf(result, ""),
            },
          },
        ];
      case "regex":
        return [{ kind: "Regex", spec: { pattern, result: resultOf(result, "") } }];
      case "special":
        return [{ kind: "Misc", spec: { value: match === "nan" ? "NaN" : match, result: resultOf(result, "") } }];
      default:
        return [];
    }
  });
}

function resultOf({ text, color }: Result, value: string): Mapping["spec"]["result"] {
  return { value: text ?? value, ...(color !== undefined && { color: colorOf(color) }) };
}
