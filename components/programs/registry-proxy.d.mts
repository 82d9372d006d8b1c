import type { Server } from "node:http";

export function createProxy(registry: string, prefix: string): Server;
