/** Something that only the user can decide, which becomes a comment in the stack file. */
export interface Todo {
  /** The service or job that it is about; undefined for the whole stack. */
  readonly service?: string | undefined;
  readonly text: string;
}

/** Adds a decision. Those of a service that have the same text become one, with all their items in place of `{}`. */
export type Report = (service: string | undefined, text: string, item?: string) => void;

/** Maximum number of items that are listed. */
const maxItems = 30;

export function todoList(): { readonly report: Report; readonly todos: () => Todo[] } {
  const all = new Map<string, Todo & { readonly items: Set<string> }>();
  return {
    report: (service, text, item) => {
      const key = JSON.stringify([service, text]);
      const todo = all.get(key) ?? { service, text, items: new Set() };
      all.set(key, todo);
      if (item !== undefined) todo.items.add(item);
    },
    todos: () =>
      [...all.values()].map(({ service, text, items }) => {
        const more = items.size > maxItems ? ` and ${items.size - maxItems} more` : "";
        const listed = `${[...items].slice(0, maxItems).join(", ")}${more}`;
        return { service, text: items.size === 0 ? text : text.replace("{}", () => listed) };
      }),
  };
}
