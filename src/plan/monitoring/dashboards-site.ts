import { parseJson } from "../util/index.ts";
import { type DashboardFile, planDashboards } from "./dashboards.ts";

/** Links to other pages, by the data that they show. */
export type SiteLinks = Readonly<Partial<Record<"logs" | "traces" | "alerts" | "grafana", string>>>;

/** Information about a stack for its home page. */
export interface SiteStack {
  readonly name: string;
  /** External URLs, by the name of the service or component. */
  readonly urls: Readonly<Record<string, string>>;
  /** Skipped parts of the stack, with the reasons. */
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
}

/** The data that the dashboards page loads first; src/dashboards-ui/src/site.tsx has the same type. */
export interface Site {
  readonly scrapeIntervalSeconds: number;
  readonly stack: SiteStack;
  readonly dashboards: readonly {
    readonly uid: string;
    readonly title: string;
    readonly folder: string;
    readonly description?: string;
  }[];
  readonly links: SiteLinks;
  /** Whether the page has the runbooks that quorum's alerts link to. */
  readonly hasRunbooks: boolean;
}

interface Listed {
  readonly uid: string;
  readonly title: string;
  readonly description?: string;
}

/** The page's list of dashboards, by folder and title. */
export function planSite(files: readonly DashboardFile[], settings: Omit<Site, "dashboards">): Site {
  const dashboards = planDashboards(files).flatMap(({ title: folder, configMaps }) =>
    configMaps
      .flatMap(({ data }) => Object.values(data))
      .map((text) => parseJson(text, "the dashboard") as Listed)
      .map(({ uid, title, description }) => ({ uid, title, folder, ...(description && { description }) }))
      .sort((a, b) => (a.title < b.title ? -1 : 1)),
  );
  return { ...settings, dashboards };
}
