import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb.js";
import type { Registration } from "./registration.ts";

/** A request of a program that the direct engine does not support. */
export interface CliOnlyRequest {
  readonly what: string;
  readonly fix: string;
  readonly name: string;
  /** Response to the program if the request is skipped. */
  readonly response: object;
}

/** The suggested fix for a program that calls a provider to compute a value. */
export const computeFix = "compute the value in the program";

/** Rejects resource options that would affect the result, and that the direct engine does not support. */
export function refuseOptions(request: RegisterResourceRequest): void {
  const options: string[] = [];
  if (request.getReplaceonchangesList().length > 0) options.push("replaceOnChanges");
  if (request.getReplaceWithList().length > 0) options.push("replaceWith");
  if (request.hasReplacementTrigger()) options.push("replacementTrigger");
  if (options.length === 0) return;
  throw new Error(
    `resource "${request.getName()}" (${request.getType()}) has the option ${options.join(" and ")}, but the direct engine does not replace resources; include the changing value in the object's name`,
  );
}

/** Why a resource cannot be created, and the fix. */
export function unsupported(resource: Registration): string {
  const { type, name } = resource;
  const what = `resource "${name}" is a ${type}, which the direct engine does not support`;
  if (type.startsWith("kubernetes:") && type.endsWith("Patch"))
    return `${what}; create the complete object, or use the Pulumi CLI (--engine cli)`;
  if (type.startsWith("kubernetes:"))
    return `${what}; create the rendered objects individually, or use the Pulumi CLI (--engine cli)`;
  if (type.startsWith("docker-build:"))
    return `${what}; use docker.Image of @pulumi/docker, or the Pulumi CLI (--engine cli)`;
  return `${what}: it supports docker.Image, command.remote.Command and Kubernetes objects; use the Pulumi CLI (--engine cli)`;
}
