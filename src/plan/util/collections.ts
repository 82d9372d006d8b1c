/** Orders entries by their keys. */
export const byKey = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number => (a < b ? -1 : 1);

/** The sum; 0 for an empty list. */
export function sum(amounts: readonly number[]): number {
  return amounts.reduce((total, amount) => total + amount, 0);
}

/** Records the first owner of a name. @returns its owner if the name was already taken */
export function claimName<Name, Owner>(owners: Map<Name, Owner>, name: Name, owner: Owner): Owner | undefined {
  const earlier = owners.get(name);
  owners.set(name, earlier ?? owner);
  return earlier;
}
