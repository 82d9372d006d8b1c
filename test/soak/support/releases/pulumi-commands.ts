import { expect } from "vitest";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { advisedIn, secretKeys } from "../journey/shop.ts";
import { uidsOf, ways } from "./releases.ts";

const ofGuide = (part: string): string => blockWith("docs/guides/pulumi-commands.md", part, ["sh"]);
const { up } = ways.plain;

/** The commands of docs/guides/pulumi-commands.md. */
export function pulumiCommandSteps(step: Step, { shop, site }: OnLocalCluster): void {
  const urnOf = async (name: string): Promise<string> =>
    new RegExp(`urn:pulumi:\\S+::${name}$`, "m").exec(await shop.typed("pulumi stack --show-urns"))?.[0] ??
    expect.fail(name);

  step(
    "the guide: a pull request is previewed with and without the cluster, and its saved plan is deployed",
    async () => {
      // As in CI, KUBECONFIG has the cluster.
      shop.edit({ "controlPlane/kubeconfig": undefined });
      await shop.shown(up);
      shop.write({ "../empty": "" });
      const offline = `export KUBECONFIG=$PWD/../empty; ${ofGuide("--diff")}`;
      expect(await shop.shown(`${offline.trim()} --expect-no-changes`)).toMatch(/the cluster cannot be read/);
      const text = `planned at ${Date.now()}`;
      await shop.release(text, "CREATE TABLE IF NOT EXISTS planned ()");
      for (const lines of [ofGuide("--diff"), offline]) expect(await shop.shown(lines)).toMatch(/web-deployment/);
      const mandatory = { policy: { enforcement: "mandatory" } };
      expect(await shop.withKeys(mandatory, () => shop.exits(1, offline))).toMatch(/backups/);
      await shop.exits(1, `export KUBECONFIG=$PWD/../empty; ${up}`);

      await shop.shown(`${ofGuide("--save-plan")}rm plan.json`);
      site.expectRelease(text);
      expect(await shop.sql("SELECT count(*) FROM planned")).toBe("0");
      expect(await shop.shown(ofGuide("stack output"))).toMatch(
        /"web": ?"http:[^]*"dashboards": ?"kubectl .* port-forward/,
      );
    },
  );

  step("the guide: a manual change is reverted, and no release is deployed without an object", async () => {
    await shop.kubectl("scale deployment api --replicas 2");
    await shop.kubectl("delete networkpolicy default-deny --ignore-not-found");
    const preview = await shop.exits(7, "pulumi preview --expect-no-changes");
    expect(preview).toMatch(/Deployment \S*api was changed outside Pulumi \(replicas\)/);
    expect(preview).toMatch(/NetworkPolicy \S*default-deny was deleted outside Pulumi/);
    await shop.release("without a policy");
    const output = await shop.shown(ofGuide("--yes\n"));
    site.expectRelease("without a policy");
    expect((await shop.history())[0]?.result).toBe("partial");
    expect(await shop.kubectl("get deployment api -o 'jsonpath={.spec.replicas}'")).toBe("1");
    await shop.shown(advisedIn(output, "up"));
    await shop.kubectl("get networkpolicy default-deny");
    expect((await shop.history())[0]?.result).toBe("deployed");
    expect(await shop.shown("pulumi preview --expect-no-changes")).not.toContain("outside Pulumi");
  });

  step("the guide: --target does not skip a migration unannounced", async () => {
    await shop.release("targeted", "CREATE TABLE IF NOT EXISTS targeted ()");
    const targets = `--target '${await urnOf("web-image")}' --target '${await urnOf("web-deployment")}'`;
    expect(await shop.shown(`pulumi preview ${targets}`)).toContain("leaves out the migration migrate");
    expect(await shop.shown(`${up} ${targets}`)).toContain("the migration migrate has not run");
    expect((await shop.history())[0]?.result).toBe("partial");
    expect(await shop.shown(up)).not.toContain("migration migrate");
    site.expectRelease("targeted");
    expect([await shop.sql("SELECT count(*) FROM targeted"), (await shop.history())[0]?.result]).toEqual([
      "0",
      "deployed",
    ]);
  });

  step(
    "the guide: a second environment is deployed, renamed and removed, and its copy gets other namespaces",
    async () => {
      const uids = () => uidsOf(shop, "deployments,pvc -n shop-staging");
      await shop.shown(ofGuide("quorum new").replace("NAME", "kubernetes-admin@quorum-dev"));
      const off = { enabled: false };
      const monitoring = {
        prometheus: off,
        kubeStateMetrics: off,
        alertmanager: off,
        dashboards: off,
        collector: { gateway: off },
      };
      shop.edit({ monitoring }, "staging");
      for (const key of secretKeys)
        await shop.typed(`pulumi config set --secret --path quorum:${key} of-staging --stack staging`);
      await shop.commit();
      await shop.shown(`${up} --stack staging`);
      await shop.commit();
      const before = await uids();

      await shop.typed("pulumi stack init copy --no-select; pulumi config cp --stack staging --dest copy");
      const copied = await shop.exits(1, "pulumi preview --stack copy");
      await shop.shown(/pulumi config set-all .*/.exec(copied)?.[0] ?? expect.fail(copied));
      await shop.shown("pulumi preview --stack copy; pulumi stack rm copy --yes");

      await shop.typed("pulumi stack rename stage --stack staging");
      await shop.shown(advisedIn(await shop.exits(1, "pulumi preview --stack stage"), "up"));
      // After an update that starts no rollout, Pulumi's provider sometimes records the Deployment as it was before.
      await shop.shown("pulumi refresh --yes --stack stage; pulumi preview --stack stage --expect-no-changes");
      expect([await uids(), (await shop.history("--stack stage")).at(-1)?.number]).toEqual([before, 1]);
      expect(await shop.kubectl("get configmaps -n quorum-system -o name")).not.toContain("staging");

      await shop.shown(ofGuide("destroy").replace("staging", "stage"));
      expect(await shop.kubectl("get deployments,pvc -n shop-staging -o name")).toMatch(
        /^(persistentvolumeclaim\/.*\n)+$/,
      );
      await shop.shown(
        "npx quorum down --delete-data --yes --stack stage; pulumi stack rm stage --yes; rm cluster.stage.yaml",
      );
      await shop.commit();
    },
  );
}
