import type { caller } from "./generate-secrets.mjs";

/** @param url URL of the Service at the API server */
export function publishAddresses(url: string, call: ReturnType<typeof caller>): Promise<string | undefined>;
export function hasAddresses(url: string, call: ReturnType<typeof caller>): Promise<boolean>;
