// Pulumi starts this file with the `node` of the PATH, which may be too old for the TypeScript of index.ts and src/.
import { RunError } from "@pulumi/pulumi";

if (Number.parseInt(process.versions.node, 10) < 26)
  throw new RunError(
    `node is ${process.versions.node}, but Pulumi's commands need 26 or newer; install it, or use the clone's own, as in: npx -c "pulumi up"`,
  );

const program = await import("./index.ts");
export default "default" in program ? program.default : { ...program };
