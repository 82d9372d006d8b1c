export type AnyFunction = (...args: never[]) => unknown;

/** `Type`, in which `Key` is optional. */
export type Optional<Type, Key> = Omit<Type, Key & keyof Type> & Partial<Pick<Type, Key & keyof Type>>;

type Widened<Args, Index extends number, Released> = {
  [At in keyof Args]: At extends `${Index}` ? Args[At] | Released : Args[At];
};

/** `Fn`, whose argument at `Index` can also be of the type `Released`. */
export type Accepting<Fn extends AnyFunction, Index extends number, Released> = (
  ...args: Widened<Parameters<Fn>, Index, Released>
) => ReturnType<Fn>;

/**
 * Lets a function take an argument in its released form.
 *
 * @param upgrade converts it to today's form, and must keep the meaning of one that has today's form
 */
export function adaptArgument<Fn extends AnyFunction, Index extends number, Released>(
  fn: Fn,
  index: Index,
  upgrade: (value: Released) => Parameters<Fn>[Index],
): Accepting<Fn, Index, Released> {
  return (...args) => {
    const upgraded = Object.assign([...(args as unknown[])], {
      [index]: upgrade((args as Released[])[index] as Released),
    });
    return fn(...(upgraded as never[])) as ReturnType<Fn>;
  };
}

/**
 * Adds the properties that a result had in another release. They are not enumerable, so the result still equals and
 * serializes as today's.
 */
export function withAliases<Result extends object, Aliases extends object>(
  result: Result,
  aliases: Aliases,
): Result & Aliases {
  for (const [name, value] of Object.entries(aliases)) Object.defineProperty(result, name, { value });
  return result as Result & Aliases;
}
