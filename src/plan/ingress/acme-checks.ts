import type { StackKeys } from "../../config/schema/slice.ts";
import { certManagerChart } from "../enums/index.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";
import { dnsProblems, dnsZonesOf, isInZones } from "./dns-challenges.ts";
import { hostnamesOf } from "./ingress.ts";
import { acmeIssuer, type IngressSources, issuersOf, stackIngresses } from "./stack-ingresses.ts";

const key = "quorum:ingress.acme";

interface AcmeContext extends IngressSources, Pick<StackKeys, "ingress" | "platform"> {
  readonly charts: object;
  readonly manifests: object;
}

/** Settings with which the stack's own issuer could not issue a certificate. */
export function acmeProblems(stack: AcmeContext): Problem[] {
  const { acme, controller } = stack.ingress;
  if (acme === undefined) return unprovableNames(stack);
  const problem = (rule: string, fix: string) => oneProblem(key, { value: "set", rule, fix });
  if (stack.platform === "shared")
    return problem(
      "cert-manager serves the whole cluster and quorum:platform is shared",
      "set that to owned, or remove acme and name the cluster's issuer in tls.issuer",
    );
  if (controller === "istio")
    return problem(
      "a gateway of the mesh cannot answer HTTP-01 challenges",
      "set quorum:ingress.controller to traefik",
    );
  const section = (["charts", "manifests"] as const).find((name) => Object.hasOwn(stack[name], certManagerChart.name));
  if (section !== undefined)
    return problem(`quorum:${section}.${certManagerChart.name} installs cert-manager too`, "remove one of them");
  return [...(acme.dns === undefined ? [] : dnsProblems(acme.dns, controller)), ...unprovableNames(stack)];
}

function unprovableNames(stack: AcmeContext): Problem[] {
  const issuer = acmeIssuer(stack.ingress);
  if (issuer === undefined) return [];
  const ingresses = stackIngresses(stack);
  const zones = dnsZonesOf(stack.ingress);
  const owners = stack.ingress.acme ? "" : "the owner's ";
  return issuersOf(stack).flatMap(({ key: at, name }) => {
    const ingress = ingresses[at.replace(".tls.issuer", "")];
    const wildcard =
      ingress && hostnamesOf(ingress).find((hostname) => hostname.startsWith("*") && !isInZones(hostname, zones));
    if (name !== issuer || (wildcard === undefined && at.endsWith(".ingress.tls.issuer"))) return [];
    const rule = `its HTTP-01 challenges cannot prove ${wildcard ?? "a name without an ingress"}`;
    const fix =
      wildcard === undefined
        ? `add another ClusterIssuer to ${owners}quorum:manifests, and name that`
        : `${zones.length === 0 ? `set ${owners}${key}.dns` : `add its zone to ${owners}${key}.dns.zones`}${owners && ", deploy that, and run npx quorum inspect here"}`;
    return [problemAt(at, { value: name, rule, fix })];
  });
}
