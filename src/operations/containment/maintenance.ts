import { TraefikClient } from "../../engine/diagnosis/redirect-loops.ts";
import type { PublicRoute } from "../../engine/diagnosis/routes.ts";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { annotationsOf, specOf } from "../../engine/kubernetes/live-fields.ts";
import { overrideOf } from "../../engine/kubernetes/overrides.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject, ObjectIdentity } from "../../engine/runtime/objects.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import {
  maintenanceAnnotation,
  maintenanceHeader,
  maintenanceSnippet,
  snippetAnnotation,
} from "../../plan/ingress/index.ts";
import { list } from "../../plan/util/index.ts";
import { pause } from "../../system/process.ts";
import type { Outline } from "../records/outline.ts";
import { selectMembers } from "../pods/live-app.ts";
import { type ContainmentRun, removeOverride, setOverride } from "./write-override.ts";

/** Traefik reloads at most every two seconds. */
const reloadSeconds = 20;

const recipe = "docs/apps/maintenance.md";

/**
 * Lets Traefik answer the visitors of these services, or of all, with a page and the status 503. No pod changes.
 *
 * @param released the outline of the last release, if all of that was deployed
 */
export async function startMaintenance(
  run: ContainmentRun,
  names: readonly string[],
  message: string | undefined,
  released: Outline | undefined,
): Promise<void> {
  const { kubectl, stack, outline, log } = run;
  const snippet = maintenanceSnippet(message);
  const routes = routesOf(run, names);
  const other = routes.find(({ kind }) => kind !== "Ingress");
  if (other !== undefined)
    throw new Error(`nothing was changed: ${other.name} has an ${other.kind}, which has no such page; see ${recipe}`);
  const [objects, classes, tool] = await Promise.all([
    kubectl.get(routes.flatMap(identitiesOf)),
    getPermitted(kubectl, "ingressclasses"),
    readDelivery(kubectl, stack, outline.appsNamespace),
  ]);
  for (const { name } of routes) {
    const ingress = objects.find(({ kind, metadata }) => kind === "Ingress" && metadata.name === name);
    if (ingress === undefined) throw new Error(`${name} is not deployed; run npx quorum up --stack ${stack}`);
    refuseController(run, ingress, classes, released);
  }
  // The monitoring reads the Service, and must know before the first 503.
  for (const service of objects.filter(({ kind }) => kind === "Service")) await setOverride(kubectl, service, {});
  for (const ingress of objects.filter(({ kind }) => kind === "Ingress"))
    await setOverride(kubectl, ingress, {}, { more: { [snippetAnnotation]: snippet } });
  await awaitAnswers(run, routes, true);
  log(`the app keeps running; to reach it yourself: npx quorum open ${routes[0]?.name ?? ""} --stack ${stack}`);
  const keeper =
    tool === undefined
      ? "deployments and rollbacks keep this"
      : `${toolTitles[tool]} keeps this, unless it replaces the Ingress`;
  log(`${keeper}; to undo it: npx quorum maintenance off ${[...names, "--stack", stack].join(" ")}`);
}

export async function endMaintenance(run: ContainmentRun, names: readonly string[]): Promise<void> {
  const { kubectl, log } = run;
  const routes = routesOf(run, names).filter(({ kind }) => kind === "Ingress");
  const objects = (await kubectl.get(routes.flatMap(identitiesOf))).filter(overrideOf);
  if (objects.length === 0) return log("no service is in maintenance, so nothing has changed");
  for (const ingress of objects.filter(({ kind }) => kind === "Ingress"))
    await removeOverride(kubectl, ingress, snippetAnnotation);
  for (const service of objects.filter(({ kind }) => kind === "Service")) await removeOverride(kubectl, service);
  const ended = routes.filter(({ name }) => objects.some(({ metadata }) => metadata.name === name));
  await awaitAnswers(run, ended, false);
}

function routesOf({ outline }: ContainmentRun, names: readonly string[]): PublicRoute[] {
  const members = selectMembers(outline.members, names);
  const lacking = names.filter((name) => !members.some(({ route }) => route?.name === name));
  const routes = members.flatMap(({ route, isOptional }) =>
    isOptional === true && names.length === 0 ? [] : (route ?? []),
  );
  if (lacking.length === 0 && routes.length > 0) return routes;
  throw new Error(
    `${lacking.length === 0 ? "no service of this stack has an" : `${list(lacking)} has no`} ingress that Traefik serves; to stop a service, use npx quorum scale SERVICE 0`,
  );
}

const identitiesOf = ({ apiVersion, kind, namespace, name }: PublicRoute): ObjectIdentity[] => [
  { apiVersion, kind, namespace, name },
  { apiVersion: "v1", kind: "Service", namespace, name },
];

/** Without its option for snippets, Traefik would drop the route. @param classes undefined if the account may not read them */
function refuseController(
  { stack }: ContainmentRun,
  ingress: KubeObject,
  classes: readonly KubeObject[] | undefined,
  released: Outline | undefined,
): void {
  const { name } = ingress.metadata;
  const own = classes?.find(({ metadata }) => metadata.name === specOf(ingress)["ingressClassName"]);
  const hasPage =
    classes === undefined ? released?.traefik?.isOwn : own && annotationsOf(own)[maintenanceAnnotation] === "true";
  if (hasPage === true) return;
  const isTraefik = String(specOf(own)["controller"]).startsWith("quorum.dev/");
  const upgrade = `run npx quorum up once, in the stack that has Traefik; until then, npx quorum scale ${name} 0 --stack ${stack} gives visitors a 503`;
  throw new Error(
    classes === undefined
      ? `nothing was changed: this account may not read IngressClasses, which show whether the controller of ${name} has the page; use one that deploys the stack`
      : isTraefik
        ? `nothing was changed: the Traefik of ${name} is from an earlier quorum, and has no such page; ${upgrade}`
        : `nothing was changed: quorum's Traefik does not serve ${name}; for other controllers, see ${recipe}`,
  );
}

/** Requests each URL through the API server, until it has the page, or no longer has it. */
async function awaitAnswers(run: ContainmentRun, routes: readonly PublicRoute[], hasPage: boolean): Promise<void> {
  const { kubectl, outline, log } = run;
  await using client = outline.traefik && new TraefikClient(kubectl, outline.traefik);
  const ends = performance.now() + reloadSeconds * 1000;
  for (const { url } of routes) {
    let answer = await client?.request(url);
    for (; answer && maintenanceHeader in answer.headers !== hasPage; answer = await client?.request(url)) {
      // A login or a list of addresses comes before the page.
      if (performance.now() > ends || (hasPage && [401, 403].includes(answer.statusCode ?? 0))) break;
      await pause(500);
    }
    const what = hasPage ? "the maintenance page" : "the app";
    if (answer === undefined) log(`${url} should show ${what} within seconds; this account cannot check that`);
    else if (maintenanceHeader in answer.headers === hasPage)
      log(`${url} shows ${what} (status ${answer.statusCode ?? 0})`);
    else log(`warning: ${url} answers with ${answer.statusCode ?? 0}, and not with ${what}; check it in a browser`);
  }
}
