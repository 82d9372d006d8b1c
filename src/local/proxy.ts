const variables = ["NO_PROXY", "no_proxy"] as const;

/**
 * Makes child processes, mainly kubectl and Pulumi, bypass the environment's proxy for these addresses: no proxy can route to this
 * machine's local networks.
 */
export function reachDirectly(addresses: readonly string[]): void {
  // Tools read only one of the two variables, and differ in which.
  const excepted = new Set(variables.flatMap((name) => process.env[name]?.split(",") ?? []));
  if (excepted.has("*")) return;
  for (const address of addresses) excepted.add(address);
  for (const name of variables) process.env[name] = [...excepted].join(",");
}
