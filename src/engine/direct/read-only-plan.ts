import { withoutJobHash } from "../../plan/jobs/index.ts";
import { mapValues } from "../../plan/util/index.ts";
import type { KubectlSettings } from "../../system/kubectl.ts";
import { inventoryIdentity, readInventory } from "../inventory/inventory.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import { type ApplyOptions, Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import type { ChangePlan } from "../planner/changes.ts";
import { applyLocally } from "../planner/local-apply.ts";
import { planStack } from "../planner/plan-stack.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import type { Wave } from "../runtime/waves.ts";
import { evaluate, type Session } from "../session/session.ts";

const isNoSecret = ({ kind }: { readonly kind: string }): boolean => kind !== "Secret";

/** A client for an account that may only read, and no Secret. It computes dry runs itself. */
class ReadingKubectl extends Kubectl {
  /** The program's objects with other values of its secrets, by key. */
  readonly twins = new Map<string, KubeObject>();

  override get(identities: readonly ObjectIdentity[]): Promise<KubeObject[]> {
    return super.get(identities.filter(isNoSecret));
  }

  override listByLabel(
    kinds: readonly { apiVersion: string; kind: string }[],
    selector: string,
  ): Promise<KubeObject[]> {
    return super.listByLabel(kinds.filter(isNoSecret), selector);
  }

  override async apply(objects: readonly KubeObject[], { dryRun }: ApplyOptions): Promise<KubeObject[]> {
    if (!dryRun) throw new Error("a preview changes nothing");
    const live = new LiveObjects(await this.get(objects.map(identityOf)));
    return objects.map((object) => {
      const found = live.find(identityOf(object));
      const twin = this.twins.get(keyOf(identityOf(object)));
      return found === undefined ? object : applyLocally(found, object, twin);
    });
  }
}

/**
 * Plans a stack without the API server's dry run, and without its Secrets. What depends on the value of a secret, such as a hash in a
 * pod's template or in a Job's name, is found by running the program again with other placeholders, and counts as unchanged.
 */
export async function planReadOnly(
  session: Session,
  settings: KubectlSettings,
  home: StackHome,
  program: readonly Wave[],
): Promise<ChangePlan> {
  const kubectl = new ReadingKubectl(settings);
  const values = mapValues(session.config.values, (text: string) => text.replaceAll("unset:", "unset:other."));
  const hasPlaceholders = Object.values(session.config.values).some((text) => text.includes("unset:"));
  const other =
    hasPlaceholders &&
    (await evaluate({ ...session, config: { ...session.config, values }, log: () => undefined }, "preview"));
  const twins = new Map((other === false ? [] : other.objects).map(({ urn, object }) => [urn, object]));
  const [stored] = await kubectl.get([inventoryIdentity(home.name)]);
  const entries = stored === undefined ? [] : readInventory(stored).entries;
  const withoutHash = (identity: ObjectIdentity) => keyOf({ ...identity, name: withoutJobHash(identity.name) });
  const asDeployed = (desired: DesiredObject): DesiredObject => {
    const twin = twins.get(desired.urn);
    if (twin === undefined) return desired;
    const own = identityOf(desired.object);
    const hashed = twin.metadata.name === own.name ? [] : entries;
    const { name } = hashed.find((entry) => withoutHash(entry) === withoutHash(own)) ?? own;
    const named = (object: KubeObject) => ({ ...object, metadata: { ...object.metadata, name } });
    const key = keyOf({ ...own, name });
    const isSame = JSON.stringify(twin) === JSON.stringify(desired.object);
    if (!isSame) kubectl.twins.set(key, named(twin));
    return { ...desired, key, object: named(desired.object) };
  };
  const visible = (objects: readonly DesiredObject[]) =>
    objects.filter(({ object }) => isNoSecret(object)).map(asDeployed);
  const waves = program.map(({ objects, gates }) => ({ objects: visible(objects), gates: visible(gates) }));
  const plan = await planStack({ ...session, isUncached: true }, kubectl, home, waves);
  return { ...plan, removals: plan.removals.filter(({ entry }) => isNoSecret(entry)) };
}
