/** Sections of the stack file. The package declares each of their keys instead: see `tools/package/config-type.ts`. */
export type ProgramConfig = Readonly<Record<string, unknown>>;
