import { afterEach, expect, test, vi } from "vitest";
import { readCheckout, relationTo } from "../../../src/operations/releases/checkout.ts";
import type { Release } from "../../../src/operations/records/release.ts";
import { Repository } from "./history.ts";

afterEach(() => vi.unstubAllEnvs());

async function headOf({ env }: Repository) {
  vi.stubEnv("GIT_DIR", env.GIT_DIR);
  const head = await readCheckout();
  if (head === undefined) throw new Error("no commit");
  return head;
}

/** @returns how a clone relates to what this repository has checked out now */
async function deploy(deployer: Repository, format = 2) {
  const checkout = await headOf(deployer);
  const time = new Date((checkout.time + 30) * 1000).toISOString();
  const release = { time, commit: `${checkout.commit}-dirty`, ...(format === 2 && { checkout }) } as Release;
  return async (clone: Repository) => relationTo(release, await headOf(clone));
}

test.each([1, 2])("a clone is compared with a release of format %i", async (format) => {
  const origin = new Repository().commit("a");
  const [stale, withOwnCommit, fetched] = [new Repository(origin), new Repository(origin), new Repository(origin)];
  const relationOf = await deploy(origin.commit("b"), format);
  fetched.git("fetch");
  expect(await relationOf(origin)).toBe("contains");
  expect(await relationOf(stale)).toBe("unknown");
  expect(await relationOf(withOwnCommit.commit("own"))).toBe("unknown");
  expect(await relationOf(fetched)).toBe("behind");
  expect(await relationOf(fetched.commit("own"))).toBe("diverged");
  expect(await relationOf(origin.commit("c"))).toBe("contains");
  expect(await relationOf(new Repository(origin, "--depth=1"))).toBe("contains");
});

test("a shallow clone of an earlier commit is behind, as when an old workflow is repeated", async () => {
  const origin = new Repository().commit("a");
  const earlier = new Repository(origin, "--depth=1");
  expect(await (await deploy(origin.commit("b")))(earlier)).toBe("behind");
});

test.each([
  [false, "contains"],
  [true, "diverged"],
])(
  "after the squash merge of a deleted branch, with other commits before it: %s, main %s",
  async (hasMoved, relation) => {
    const origin = new Repository().commit("a");
    origin.git("switch", "-c", "feature");
    const relationOf = await deploy(origin.commit("b").commit("c"));
    origin.git("switch", "main");
    if (hasMoved) origin.commit("other");
    origin.git("merge", "--squash", "feature");
    origin.git("commit", "-m", "feature");
    origin.git("branch", "-D", "feature");
    expect(await relationOf(new Repository(origin.commit("d")))).toBe(relation);
  },
);

test("a clone does not contain a revert because it has the state before the reverted commit", async () => {
  const origin = new Repository().commit("a").commit("b");
  const stale = new Repository(origin);
  origin.git("revert", "--no-edit", "HEAD");
  expect(await (await deploy(origin))(stale)).toBe("unknown");
});
