import { createContext, useContext } from "react";

/** Facts about the stack, from `data/site.json`. */
export interface Site {
  readonly scrapeIntervalSeconds: number;
  readonly stack: {
    readonly name: string;
    /** URLs for users, by the name of the service. */
    readonly urls: Readonly<Record<string, string>>;
    /** Skipped components, and the reasons. */
    readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  };
  readonly dashboards: readonly DashboardEntry[];
  /** Other tools, by what they show. */
  readonly links: {
    readonly logs?: string;
    readonly traces?: string;
    readonly alerts?: string;
    readonly grafana?: string;
  };
  /** Whether this page has the runbooks of quorum's alerts. */
  readonly hasRunbooks: boolean;
}

export interface DashboardEntry {
  readonly uid: string;
  readonly title: string;
  /** Display name. */
  readonly folder: string;
  readonly description?: string;
}

const SiteContext = createContext<Site>({
  scrapeIntervalSeconds: 15,
  stack: { name: "", urls: {}, skipped: [] },
  dashboards: [],
  links: {},
  hasRunbooks: false,
});

export const SiteProvider = SiteContext.Provider;

export function useSite(): Site {
  return useContext(SiteContext);
}

/** A data file of this page, which may change while the page is open. */
export async function readData<Data>(file: string): Promise<Data> {
  return (await read(file).then((response) => response.json())) as Data;
}

export const readText = (file: string): Promise<string> => read(file).then((response) => response.text());

async function read(file: string): Promise<Response> {
  const response = await fetch(`${import.meta.env.BASE_URL}data/${file}`, { cache: "no-cache" });
  if (!response.ok) throw new Error(`${file} cannot be loaded (${response.status} ${response.statusText})`);
  return response;
}
