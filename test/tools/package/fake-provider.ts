import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";

/** A provider for the Pulumi CLI that creates nothing: each resource has its inputs as outputs. */
const provider: Provider = {
  version: "1.0.0",
  create: (_urn, inputs: Record<string, unknown>) => {
    return Promise.resolve({ id: "created", outs: { ...inputs, stdout: "", stderr: "" } });
  },
};

await server.main(provider, process.argv.slice(2));
