import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { ownerLabel } from "../../../../components/platform/stack-labels.ts";
import { tagBases } from "../../../../src/local/build-bases.ts";
import { ensureImages } from "../../../../src/local/local-images.ts";
import { dockerHost } from "../../../../src/local/tools.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { ensureCondaImages } from "../../../e2e/support/official-images/conda-images.ts";
import { kubeconfig, kubectl } from "../../../e2e/support/quorum.ts";
import { RealCli } from "../../../e2e/support/real-engine/real-cli.ts";
import { binaryPath } from "../../../../src/local/toolchain/index.ts";
import type { Fixture } from "./journey.ts";
import { journeyDirectory } from "./progress.ts";
import { Shop } from "./shop.ts";
import { Site } from "./site.ts";

/** The namespace of the shop's services. */
const shopNamespace = "shop-dev";

/** A checkout on the machine that runs the cluster. */
class LocalShop extends Shop {
  constructor(checkout?: string) {
    super(checkout, "shop", "dev");
  }

  override typed(lines: string): Promise<string> {
    return this.shell(lines);
  }

  override kubectl(args: string): Promise<string> {
    return this.shell(`${binaryPath("kubernetes", "kubectl")} --namespace ${shopNamespace} ${args}`);
  }

  /** It uses the Docker daemon of the cluster. */
  override async discard(): Promise<void> {
    this.remove();
  }
}

const backend = join(journeyDirectory, "backend");

/** The shop with the stack file of `init`, on the cluster of `npm start`. */
export class OnLocalCluster implements Fixture {
  readonly shop: Shop = new LocalShop();
  readonly site: Site = new Site(this.shop, "http://127.0.0.1:8080");
  readonly cli: RealCli = new RealCli();
  readonly #keys: Readonly<Record<string, unknown>>;

  /** @param keys are added to the stack file before the first deployment */
  constructor(keys: Readonly<Record<string, unknown>>) {
    this.#keys = keys;
  }

  /** As `pulumi login` does. */
  logIn(): void {
    Object.assign(this.shop.env, this.cli.env, { PULUMI_BACKEND_URL: `file://${ensureDir(backend)}` });
  }

  async #connect(): Promise<void> {
    await this.cli.start();
    Object.assign(this.shop.env, { KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() });
    if (existsSync(backend)) this.logIn();
  }

  async create(beforeUp?: () => Promise<void>): Promise<void> {
    const { shop, site } = this;
    await this.#connect();
    await Promise.all([
      shop.install(),
      ensureImages(["busybox", "node"], console.log).then(tagBases),
      ensureCondaImages(["postgres:18"], console.log),
    ]);
    await shop.shown("npx quorum init");
    shop.edit(this.#keys);
    await beforeUp?.();
    await shop.commit();
    await shop.shown("npx quorum up");
    await shop.commit();
    await vi.waitFor(() => site.page(), { timeout: 60_000, interval: 1000 });
  }

  async resume(): Promise<void> {
    await this.#connect();
    await this.shop.upgrade();
  }

  describe(): Promise<string> {
    return this.shop.kubectl("get pods,jobs -o wide");
  }

  /** Without `down`, which may refuse after a failed step. */
  async remove(): Promise<void> {
    this.cli.stop();
    if (!existsSync(join(this.shop.directory, "Pulumi.yaml"))) return;
    const owner = /\bshop-[0-9a-f]{6}\b/.exec(this.shop.read("Pulumi.yaml"))?.[0] ?? expect.fail("no owner");
    const kinds = "namespaces,configmaps,secrets,leases,clusterroles,clusterrolebindings,priorityclasses";
    await kubectl(["delete", kinds, "--all-namespaces", "--selector", `${ownerLabel}=${owner}`]);
  }
}
