import { expect, onTestFinished, test } from "vitest";
import { roles, rolesFor } from "../../../../src/plan/security/index.ts";
import { failedVisits } from "../../../e2e/support/rented/from-router.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";

/** In this order, the role `deploy` has an earlier release to return to, and leaves the owner's commit deployed. */
const lines = [
  ...["status", "history", "output", "job list", "logs", "open web", "exec web -- true", "run web -- true"],
  ...["restart worker", "secret list", "secret set services.worker.secrets.env.PAYMENT_KEY --stage", "preview"],
  ...["secret set services.worker.secrets.env.PAYMENT_KEY", "rollback", "up"],
];

/** Each role runs the everyday commands in a new clone without SSH, as the manual's table says. */
export function eachRole({ server, shop }: { readonly server: RentedServer; readonly shop: SmallShop }): void {
  const versions = (kinds: string, field: string): Promise<string> =>
    shop.kubectl(`get ${kinds} -o 'jsonpath={range .items[*]}{.metadata.name} {.metadata.${field}},{end}'`);
  const state = (): Promise<string[]> =>
    Promise.all([
      versions("deployments,statefulsets,cronjobs -n apps", "generation"),
      versions("secrets,configmaps -n apps", "resourceVersion"),
      // The API server itself labels the Secret of a token that is used.
      versions("serviceaccounts,rolebindings,configmaps -n quorum-system", "resourceVersion"),
    ]);

  test.each(roles)("the role %s runs its commands, and is refused the others before any change", async (role) => {
    if ((await shop.shell("git status --porcelain")).trim() !== "") await shop.commit();
    const clone = await shop.quickClone();
    onTestFinished(() => (role === "deploy" ? clone.discard() : clone.remove()));
    const file = `${clone.directory}/../ana.kubeconfig`;
    await shop.typed(`npx quorum credentials create ana --role ${role} --stack prod --out ${file}`);
    expect(await shop.typed("npx quorum credentials list --stack prod")).toMatch(new RegExp(`ana +${role}`));
    const run = (line: string): Promise<string> => {
      const command = `node_modules/.bin/quorum ${line}`;
      const untilForwarded = `: >../open.log; ${command} >../open.log & until grep -q localhost ../open.log || ! kill -0 $!; do sleep 0.2; done
kill $!; wait $!`;
      return clone.typed(`exec 2>&1; set +e; export SSH_AUTH_SOCK= KUBECONFIG=${file} PULUMI_STACK=prod
${line.startsWith("open") ? untilForwarded : `echo key-${Date.now()} | ${command}`}; echo "exit $?"`);
    };
    const allowed = lines.filter((line) => rolesFor(line.split(" ")).includes(role));
    const refused = [
      ...lines.filter((line) => !allowed.includes(line)),
      ...(role === "deploy" ? [] : ["down --yes", "credentials revoke ana"]),
    ];
    const failed = await failedVisits([server], async () => {
      const before = await state();
      for (const line of refused) expect.soft(await run(line), line).toMatch(/ask an administrator[^]*exit 1\n$/);
      expect(await state()).toEqual(before);
      for (const line of allowed) {
        if (line === "rollback") {
          clone.edit({ "services/worker/env/ON_CALL": "ana" });
          expect(await run("up")).toMatch(/exit 0\n$/);
          await clone.shell("git checkout --quiet .");
        }
        const output = await run(line);
        expect.soft(output, line).toMatch(/exit 0\n$/);
        expect.soft(output, line).not.toMatch(/forbidden|^quorum:/im);
      }
    });
    expect(failed).toEqual([]);
    const token = "auth can-i get secret/quorum-pulumi -n kube-system || true";
    expect((await clone.kubectl(token)).trim()).toBe(role === "deploy" ? "yes" : "no");
    if (role !== roles.at(-1)) return;
    await shop.typed("npx quorum credentials revoke ana --stack prod");
    // The API server remembers a valid token for some seconds.
    await expect
      .poll(() => run("history"), { timeout: 60_000, interval: 3000 })
      .toContain("does not accept the credentials");
  });
}
