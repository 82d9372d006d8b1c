import type { TableRow } from "./table.ts";

/** Values that Grafana's links can use in addition to the dashboard's variables. */
export interface LinkContext {
  readonly value?: string | number;
  readonly row?: TableRow;
  /** Time range in this page's URL format: `start=1h`. */
  readonly time: string;
}

/** A link with its values filled in. Links to other dashboards point to those of this page. */
export function linkTo(url: string, { value = "", row = {}, time }: LinkContext): { url: string; inside: boolean } {
  const filled = url
    .replaceAll("${__url_time_range}", time)
    .replace(/\$\{__value\.(raw|text|numeric)\}/g, encodeURIComponent(value))
    .replace(/\$\{__data\.fields(?:\.(\w+)|\[["']?([^\]"']+)["']?\])\}/g, (_, plain?: string, quoted?: string) =>
      encodeURIComponent(row[plain ?? quoted ?? ""] ?? ""),
    );
  const inside = /^\/d\/([\w-]+)(?:\/[^?]*)?(\?.*)?$/.exec(filled);
  return inside === null ? { url: filled, inside: false } : { url: `/d/${inside[1]}${inside[2] ?? ""}`, inside: true };
}
