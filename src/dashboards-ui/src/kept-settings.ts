/** The part of a page's URL that links to other dashboards keep: time range, refresh interval and variables. */
export function keptSettings(search: string): string {
  const kept = [...new URLSearchParams(search)].filter(([name]) => /^(?:start|end|refresh|var-.+)$/.test(name));
  return kept.length === 0 ? "" : `?${new URLSearchParams(kept)}`;
}
