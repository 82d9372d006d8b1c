import { Ssh } from "../../engine/hosts/ssh.ts";
import { type FreedDisk, freeDiskScript, parseFreedDisk } from "../../plan/control-plane/operations/index.ts";
import { diskText, sizeText } from "../../plan/due/index.ts";
import { list, shellQuote } from "../../plan/util/index.ts";
import { lastLines } from "../../system/process.ts";
import { addressOf, runOn } from "../hosts/run-operation.ts";
import { confirmLosses, type OperationContext } from "./operation-context.ts";

type FreeDiskContext = OperationContext<{ readonly delete?: string | undefined }>;

/** `control-plane free-disk`: makes room on a host, so that its pods start and the owner can delete data through them. It needs only SSH. */
export async function freeDisk(context: FreeDiskContext, [named]: readonly string[]): Promise<void> {
  const { settings, options, log } = context;
  const { show, delete: file, stack } = options;
  const host = chooseHost(context, named);
  if (file !== undefined && !/^\/.+$/.test(file))
    throw new Error(
      `--delete is ${JSON.stringify(file)}, but it must be an absolute path on ${host}; name a file that --show lists`,
    );
  if (file !== undefined && !show) await confirmLosses(context, [`${file} on ${host} is deleted permanently`]);
  if (!show)
    log(
      `if its disk is full, ${host} deletes its ballast, old journal files and apt's cache, and restarts its kubelet …`,
    );
  using ssh = new Ssh(settings.workspace);
  const { code, stdout, stderr } = await runOn(
    ssh,
    addressOf(settings.controlPlane, host),
    freeDiskScript(host, show, file),
  );
  if (code !== 0) throw new Error(lastLines(stderr, 5).join("\n") || `the script on ${host} exited with code ${code}`);
  const { result, freeMiB, disk, files } = parseFreedDisk(stdout);
  if (file !== undefined && !show) log(`deleted ${file}`);
  log(diskText(host, disk));
  if (files.length > 0) log("largest files, without those of known databases and the system:");
  for (const { path, usedMiB } of files) log(`${sizeText(usedMiB).padStart(11)}  ${shellQuote(path)}`);
  const further = `delete a file with npx quorum control-plane free-disk ${host} --delete FILE --stack ${stack}, or enlarge the disk and run this command again`;
  const endings: Record<FreedDisk["result"], string> = {
    shown: "",
    unneeded: " and no disk pressure",
    freed: `, and starts pods again; watch them with npx quorum status --watch --stack ${stack}, then delete data with npx quorum exec, or enlarge the disk`,
    full: `, which is too little to start pods; ${further}`,
    stuck: `, but its API server is down, it lacks inodes, or its kubelet's evictionHard asks for more; see npx quorum status --stack ${stack}, ${further}`,
  };
  const summary = `${host} has ${sizeText(freeMiB)} free${endings[result]}`;
  if (result === "full" || result === "stuck") throw new Error(summary);
  log(summary);
}

function chooseHost({ plan, settings, options }: FreeDiskContext, named: string | undefined): string {
  if (settings.controlPlane.local)
    throw new Error(`the hosts of stack ${options.stack} share this machine's disk; free space on this machine`);
  const names = plan.hosts.map(({ name }) => name);
  const host = named ?? (names.length === 1 ? names[0] : undefined);
  if (host !== undefined && names.includes(host)) return host;
  throw new Error(
    `${named === undefined ? "the host is missing" : `"${named}" is not a node of the stack`}; name ${list(names, "or")}`,
  );
}
