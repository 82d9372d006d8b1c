import { stringify } from "yaml";
import { type Place, placeOf, type SecuredPods } from "../../calls/index.ts";
import { byKey } from "../../texts/index.ts";

/** Parameters for data/rules/services.yaml: the services that should have targets. */
export function serviceRules(
  namespaces: Readonly<Record<Place, string>>,
  services: Readonly<Record<string, SecuredPods & { readonly scrape: boolean }>>,
): string {
  const scraped = Object.entries(services).filter(([, { scrape }]) => scrape);
  const rules = scraped.sort(byKey).map(([service, one]) => {
    const labels = { namespace: namespaces[placeOf(one)], service };
    return { record: "quorum:service_info", expr: "vector(1)", labels };
  });
  return stringify({ groups: [{ name: "quorum-services-configured", rules }] });
}
