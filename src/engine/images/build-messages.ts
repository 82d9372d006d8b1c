import { createRepositoryFix } from "../../oci/missing-repository.ts";
import { lastLines, type ProcessResult } from "../../system/process.ts";
import type { ImageJob } from "./image-job.ts";

const noDaemon = /cannot connect to the docker daemon|error during connect|daemon is not running/i;

const noTls = /HTTP response to HTTPS client/i;
const allowHttp =
  "add it to insecure-registries in Docker's daemon.json, or with insecure = true to Podman's registries.conf";

const noContexts = /unsupported frontend capability|named contexts? .*not supported|does not support --build-context/i;

export const lacksContexts = ({ code, stderr }: ProcessResult): boolean => code !== 0 && noContexts.test(stderr);

const createBuilder = "docker buildx create --use --driver docker-container";
const builderFixes: readonly (readonly [RegExp, string])[] = [
  [
    /multi(ple |-)platforms? (build is|feature is currently) not supported/i,
    `this builder supports one platform at a time; create another (${createBuilder}), or set quorum:images.builds.<name>.platform`,
  ],
  [/cache export.* not supported/i, `this builder cannot export a cache; create another (${createBuilder})`],
  [noContexts, "additional contexts from Git or other URLs need Docker 23 or newer; upgrade it"],
  [/exec format error/i, "this builder cannot run programs of the image's platform; install QEMU with binfmt_misc"],
  [/secret \S+:? not found/i, "the Dockerfile needs a secret; add it to quorum:images.builds.<name>.secrets"],
  [/invalid empty ssh agent socket/i, "no SSH agent runs; start one with your key (ssh-agent, ssh-add)"],
];

/** Whether a registry refused to move a tag: ECR, GAR, Harbor, Quay, GitLab and Docker Hub all use this word. */
export const isImmutable = ({ stdout, stderr }: Pick<ProcessResult, "stdout" | "stderr">): boolean =>
  /immutab/i.test(`${stdout}\n${stderr}`);

export function buildMessage(job: ImageJob, result: ProcessResult): string {
  const { stdout, stderr } = result;
  const output = `${stdout}\n${stderr}`;
  if (noDaemon.test(output)) {
    return `no Docker daemon is running, but ${job.imageName} must be built; start Docker, set DOCKER_HOST, or set the image's digest in quorum:images.builds`;
  }
  // BuildKit also pushes: an image for several platforms, and a cache.
  if (/failed to push|error writing (layer|manifest|config) blob/i.test(output)) return pushMessage(job, result);
  const fix = /no space left on device/i.test(output)
    ? "the disk is full; free some space (docker builder prune)"
    : noTls.test(output)
      ? `the registry of a base image uses HTTP; ${allowHttp}`
      : (builderFixes.find(([pattern]) => pattern.test(output))?.[1] ?? "fix the Dockerfile or its commands");
  return `building ${job.imageName} failed; ${fix}; its last lines:\n${lastLines(output, 20).join("\n")}`;
}

export function pushMessage(job: ImageJob, { stdout, stderr }: ProcessResult): string {
  const output = `${stdout}\n${stderr}`;
  const last = lastLines(stderr === "" ? output : stderr, 1).join("");
  const { registry } = job.reference;
  if (noTls.test(output)) {
    return `registry ${registry} uses HTTP, but Docker requires HTTPS; configure a certificate, or ${allowHttp}`;
  }
  if (/name unknown|repository .* (does not exist in the registry|not found)/i.test(output))
    return `registry ${registry} has no repository ${job.reference.repository}; ${createRepositoryFix(registry, job.reference.repository)}`;
  if (/denied|unauthorized|authentication required|forbidden/i.test(output)) return refusedMessage(job, last);
  if (/connection refused|no such host|i\/o timeout|no route to host/i.test(output)) {
    return `registry ${registry} is unreachable for Docker (${last}); start it, or set quorum:images.registry`;
  }
  return `pushing ${job.imageName} failed (${last}); check the log of registry ${registry}`;
}

export function refusedMessage(job: ImageJob, reason: string): string {
  const { registry, repository } = job.reference;
  const who = job.credentials === undefined ? "no credentials are set" : `user ${job.credentials.username}`;
  return `registry ${registry} denied access to ${repository} (${who}; ${reason}); set quorum:images.builds.<name>.credentials to a user with push permission, or sign in with docker login`;
}
