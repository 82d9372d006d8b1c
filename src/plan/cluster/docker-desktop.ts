import type { PlatformName } from "../enums/index.ts";

export const dockerDesktopContext = /^docker-(for-)?desktop$/;

/** The recorded platform, unless the context tells kind from Docker Desktop better: their nodes can be alike, and a record can be older. */
export function platformAt(context = "", recorded: PlatformName | undefined): PlatformName | undefined {
  if (dockerDesktopContext.test(context)) return "docker-desktop";
  return recorded === "docker-desktop" && context.startsWith("kind-") ? "kind" : recorded;
}
