export { poolObjects } from "./pool-objects.ts";
export { exampleStack, namespacesOf, type Pool, poolName, writable } from "./pool.ts";
export { registryProxyObjects } from "./registry-proxy.ts";
