import { listOf, mapOf, stringsIn, withoutKeys } from "../../plan/util/index.ts";
import type { Translation } from "../translate/translate.ts";
import { mapWorkloads } from "./workloads.ts";

/** The app without a proxy whose work Traefik has taken over. It stays if another service has its address or one of its claims. */
export function withoutProxy(app: Translation, proxy: string): Translation {
  const others = { ...app.sections, services: withoutKeys(mapOf(app.sections["services"]), proxy) };
  const sections = mapWorkloads(others, (workload) => {
    const lists = ["calls", "after", "before"].flatMap((key) => {
      const names = listOf(mapOf(workload)[key]);
      return names.includes(proxy) ? [[key, names.filter((name) => name !== proxy)] as const] : [];
    });
    const emptied = lists.flatMap(([key, names]) => (names.length === 0 ? key : []));
    return withoutKeys({ ...workload, ...Object.fromEntries(lists) }, ...emptied);
  });
  const secrets = withoutKeys(
    app.secrets,
    ...Object.keys(app.secrets).filter((key) => key.startsWith(`services.${proxy}.`)),
  );
  const isUsed = stringsIn([sections["services"], sections["jobs"], secrets]).some(({ path, text }) =>
    path.at(-1) === "claimName" ? text.startsWith(`${proxy}-`) : text.split(/[^\w.-]+/).includes(proxy),
  );
  if (isUsed) return app;
  const upstream = app.tlsProxies?.[proxy]?.upstream ?? "";
  return {
    ...app,
    sections,
    secrets,
    todos: app.todos.filter(({ service }) => service !== proxy),
    notes: [
      `${proxy} is left out, as it only ends TLS for ${upstream}, which Traefik does now; to keep it, use --domain ${proxy}=NAME`,
    ],
  };
}
