export * from "./cluster-kinds.ts";
export * from "./schema-defaults.ts";
export * from "./delivery-tools.ts";
export * from "./rule-names.ts";
export * from "./state-account.ts";
export * from "./preview-stacks.ts";
export * from "./shared-pages.ts";
export * from "./severities.ts";
