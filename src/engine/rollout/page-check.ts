import { setTimeout as sleep } from "node:timers/promises";
import { mapLimited } from "../../system/concurrency.ts";
import { describeLoop, type TraefikAddress, TraefikClient } from "../diagnosis/redirect-loops.ts";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** Traefik reloads its routes at most every two seconds. */
const reloadMillis = 2500;

type Site = Pick<VisitorRequest, "service" | "namespace"> & { readonly url: string };
type LoopingSite = Site & { readonly failure: string };

/** Whether a workload has the pods of a site. */
export const servesSite = ({ metadata }: KubeObject, { service, namespace }: Site): boolean =>
  metadata.labels?.["app"] === service && metadata.namespace === namespace;

/** Finds the pages that a run has made redirect in a loop. Only Traefik is asked, as many apps rightly redirect a request to their pod. */
export class PageCheck {
  readonly #kubectl: Kubectl;
  readonly #traefik: TraefikAddress;
  readonly #sites: readonly Site[];

  private constructor(kubectl: Kubectl, traefik: TraefikAddress, sites: readonly Site[]) {
    [this.#kubectl, this.#traefik, this.#sites] = [kubectl, traefik, sites];
  }

  /**
   * Leaves out the pages that the release before already answers with a loop.
   *
   * @param isReleased whether a site's present answer is that of a release, and not of an unfinished run
   * @returns undefined if no page is left
   */
  static async start(
    { kubectl, visitors = [] }: { kubectl: Kubectl; visitors?: readonly VisitorRequest[] | undefined },
    isReleased: (site: Site) => boolean,
  ): Promise<PageCheck | undefined> {
    const all = visitors.flatMap(({ service, namespace, isRequired, page }) =>
      isRequired && page !== undefined ? { service, namespace, ...page } : [],
    );
    const traefik = all[0]?.traefik;
    if (traefik === undefined) return undefined;
    const before = await new PageCheck(kubectl, traefik, all).#looping(all.filter(isReleased));
    const sites = all.filter((site) => !before.some(({ url }) => url === site.url));
    return sites.length === 0 ? undefined : new PageCheck(kubectl, traefik, sites);
  }

  /**
   * The sites with a loop that lasts.
   *
   * @param readyAt when the run's pods were ready, by `performance.now()`
   */
  async failures(readyAt: number): Promise<LoopingSite[]> {
    if (!(await this.#reachesTraefik())) return [];
    await sleep(Math.max(0, readyAt + reloadMillis - performance.now()));
    const suspects = await this.#looping(this.#sites);
    return suspects.length === 0 ? [] : sleep(reloadMillis).then(() => this.#looping(suspects));
  }

  async #reachesTraefik(): Promise<boolean> {
    await using client = new TraefikClient(this.#kubectl, this.#traefik);
    return (await client.localPort(this.#sites[0]?.url ?? "")) !== undefined;
  }

  /** A loop that sets a cookie does not count: a browser may get further. */
  async #looping(sites: readonly Site[]): Promise<LoopingSite[]> {
    await using client = new TraefikClient(this.#kubectl, this.#traefik);
    const loops = await mapLimited(sites, 12, ({ url }) => client.findLoop(url));
    return sites.flatMap((site, index) => {
      const loop = loops[index];
      return loop === undefined || loop.setsCookie ? [] : { ...site, failure: describeLoop(loop) };
    });
  }
}
