import type { ProgramRecord } from "../../config/program-record.ts";

let listener: ((record: ProgramRecord | undefined) => void) | undefined;

/** Until it is disposed, `deploy()` passes its `config` to `listen`, and then never returns. An error could make the user's code exit. */
export function stopAtConfig(listen: (record: ProgramRecord | undefined) => void): Disposable {
  listener = listen;
  return { [Symbol.dispose]: () => void (listener = undefined) };
}

export async function stopIfAsked(record: ProgramRecord | undefined): Promise<void> {
  if (listener !== undefined) await new Promise(() => listener?.(record));
}
