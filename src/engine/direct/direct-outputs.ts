import { isMapping, mapValues } from "../../plan/util/index.ts";
import type { Outputs } from "../engine.ts";
import { findHome } from "../inventory/find-home.ts";
import { inventoryIdentity, readInventory } from "../inventory/inventory.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import { hiddenOutput } from "../runtime/monitor.ts";
import { hasUnknown, SecretValue } from "../runtime/registration.ts";
import { claimOf, evaluate, openCluster, type Session } from "../session/session.ts";

/** The outputs in the stack's inventory. Secret ones are stored nowhere, so the program runs again to show them. */
export async function readOutputs(session: Session, access: KubectlTarget, showsSecrets: boolean): Promise<Outputs> {
  const kubectl = await openCluster(session, access);
  const home = await findHome(kubectl, claimOf(session), undefined);
  const [found] = await kubectl.get([inventoryIdentity(home.name)]);
  const stored = (found === undefined ? {} : readInventory(found).outputs) as Outputs;
  if (!showsSecrets || !JSON.stringify(stored).includes(hiddenOutput)) return stored;
  const { outputs } = await evaluate({ ...session, log: () => undefined }, "preview");
  return withSecrets(stored, outputs, "") as Outputs;
}

function withSecrets(stored: unknown, current: unknown, path: string): unknown {
  const below = (item: unknown, key: string | number) =>
    withSecrets(item, (current as Outputs | null | undefined)?.[key], path === "" ? String(key) : `${path}.${key}`);
  if (Array.isArray(stored)) return stored.map(below);
  if (isMapping(stored)) return mapValues(stored, below);
  if (stored !== hiddenOutput) return stored;
  const value = current instanceof SecretValue ? revealed(current) : undefined;
  if (value === undefined || hasUnknown(value))
    throw new Error(
      `the secret output ${path} has changed since the last up, and is stored nowhere; run npx quorum up`,
    );
  return value;
}

function revealed(value: unknown): unknown {
  if (value instanceof SecretValue) return revealed(value.value);
  if (Array.isArray(value)) return value.map(revealed);
  return isMapping(value) ? mapValues(value, revealed) : value;
}
