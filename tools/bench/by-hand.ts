import { parseReference } from "../../src/oci/reference.ts";
import { parseJson, shellQuote } from "../../src/plan/util/index.ts";
import type { UserRepository } from "../../test/support/user-repository.ts";
import type { Trial } from "./trials.ts";

export interface ByHandSettings {
  /** The command with the flags that select the cluster and the namespace. */
  readonly kubectl: string;
  /** The Deployments that run the image. The first container of each gets it. */
  readonly deployments: readonly string[];
  /** The build context. */
  readonly context: string;
  /** The registry's name for Docker, and for the nodes. */
  readonly registry: Readonly<Record<"push" | "pull", string>>;
  /** Shell lines that make Docker and the registry reachable. */
  readonly connect: string;
  /** Changes a line of the app. */
  readonly change: (text: string) => unknown;
}

interface Deployment {
  readonly spec: {
    readonly template: { readonly spec: { readonly containers: readonly { name: string; image: string }[] } };
  };
}

/**
 * The least that a changed line needs: build, push, `set image` and `rollout status`. It works on copies of the Deployments, as quorum
 * would revert a change of its own, and deploys them once before it returns.
 */
export async function deployByHand(user: UserRepository, settings: ByHandSettings): Promise<Trial> {
  const { kubectl, context, registry, connect, change } = settings;
  const copies: { name: string; container: string }[] = [];
  let repository = "";
  for (const original of settings.deployments) {
    const text = await user.typed(`${kubectl} get deployment ${original} -o json`);
    const { spec } = parseJson(text, "the Deployment") as Deployment;
    const name = `${original}-by-hand`;
    const labels = { app: name };
    const template = { metadata: { labels }, spec: spec.template.spec };
    const copy = { metadata: { name }, spec: { ...spec, selector: { matchLabels: labels }, template } };
    const manifest = JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", ...copy });
    await user.typed(`printf %s ${shellQuote(manifest)} | ${kubectl} apply -f -`);
    const [container] = template.spec.containers;
    copies.push({ name, container: container?.name ?? "" });
    // Admission allows only the stack's own images, by their digest.
    repository = parseReference(container?.image.split("@")[0] ?? "").repository;
  }
  const run = (): Promise<string> => {
    const image = `${repository}:by-hand-${Date.now()}`;
    const [pushed, pulled] = [`${registry.push}/${image}`, `${registry.pull}/${image}@$digest`];
    const lines = [
      connect,
      `docker build --quiet --tag ${pushed} ${context}`,
      `digest=$(docker push ${pushed} | grep -oP 'digest: \\K\\S+')`,
      ...copies.map(({ name, container }) => `${kubectl} set image deployment/${name} ${container}=${pulled}`),
      ...copies.map(({ name }) => `${kubectl} rollout status --timeout 2m deployment/${name}`),
    ];
    return user.typed(lines.join("\n"));
  };
  await run();
  return { title: "by hand", prepare: () => change(`by hand ${Date.now()}`), run };
}
