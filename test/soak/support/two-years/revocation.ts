import { expect, onTestFinished, test } from "vitest";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";

/** Only a real API server checks a token. test/operations/access has what each role can run. */
export function revocation({ shop }: { readonly shop: SmallShop }): void {
  test("a colleague's token works in a new clone without SSH until it is revoked", async () => {
    if ((await shop.shell("git status --porcelain")).trim() !== "") await shop.commit();
    const clone = await shop.quickClone();
    onTestFinished(() => clone.remove());
    const file = `${clone.directory}/../ana.kubeconfig`;
    await shop.typed(`npx quorum credentials create ana --role viewer --stack prod --out ${file}`);
    const history = (): Promise<string> =>
      clone.typed(`exec 2>&1; set +e; export SSH_AUTH_SOCK= KUBECONFIG=${file} PULUMI_STACK=prod
node_modules/.bin/quorum history; echo "exit $?"`);
    expect(await history()).toMatch(/exit 0\n$/);
    await shop.typed("npx quorum credentials revoke ana --stack prod");
    // The API server remembers a valid token for some seconds.
    await expect.poll(history, { timeout: 60_000, interval: 3000 }).toContain("does not accept the credentials");
  });
}
