import { type ForwardTarget, localPortOf } from "../../plan/urls/index.ts";
import { list, suggestion } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import type { Forward } from "../../system/kube-api/forward.ts";
import { forwardWithKubectl } from "../../system/port-forward.ts";
import { pause } from "../../system/process.ts";
import { readWords } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { signInHint, stackFlags } from "../../operations/stack/sign-in-hint.ts";
import { openRunningStack } from "../running/open-running.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";

/** `npx quorum open`: forwards a local port to a service or a dashboard until Ctrl-C. */
export async function open(argv: string[]): Promise<number> {
  const { words, options } = readWords("open", argv);
  const wanted = options.port === undefined ? undefined : portNumber(options.port);
  const { outline, kubectl } = await openRunningStack(options);
  const target = chooseTarget(outline.forwardTargets, words[0]);
  const isService = outline.members.some(({ kind, name }) => kind === "service" && name === target.name);
  const start = (port: number | undefined) => forwardWithKubectl(kubectl.program, target, port);
  let forward: Forward = await start(wanted ?? localPortOf(target.port))
    .catch((error: unknown) => {
      if (wanted !== undefined || !isPortTaken(error)) throw error;
      return start(undefined);
    })
    .catch(async (error: unknown) => {
      if (error instanceof Interrupted) throw error;
      if (isPortTaken(error))
        throw new Error(`--port is ${wanted}, but it is in use or not allowed; choose another, or omit it`);
      await requireAccess(kubectl, [
        { verb: "create", resource: "pods", subresource: "portforward", namespace: target.namespace },
      ]);
      const fix = isService ? `status ${target.name}` : "up";
      throw new Error(
        `${target.name} cannot be opened (${(error as Error).message}); try npx quorum ${fix} --stack ${options.stack}`,
      );
    });
  printLine(`${target.scheme}://localhost:${forward.port}${target.path}`);
  const notes = [
    !isService && (signInHint(target.name, stackFlags(options)) ?? "it needs no sign-in at this address"),
    target.scheme === "https" && "its certificate is from the stack's own CA",
  ];
  for (const note of notes) if (typeof note === "string") printLine(note);
  printToStderr(`forwarding to ${target.name}; stop with Ctrl-C`);
  try {
    // A forward is to one pod, and ends with it.
    for (;;) {
      await pause(200);
      if (forward.hasEnded()) forward = await start(forward.port).catch(() => pause(2000).then(() => forward));
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    return 0;
  } finally {
    forward[Symbol.dispose]();
  }
}

const isPortTaken = (error: unknown): boolean => /unable to listen/i.test((error as Error).message);

function portNumber(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65535) return Number(text);
  throw new Error(`--port is "${text}", but it must be a number from 1 to 65535; set it, for example to 8080`);
}

function chooseTarget(targets: readonly ForwardTarget[], name: string | undefined): ForwardTarget {
  const names = targets.map((target) => target.name);
  const [only] = targets.length === 1 ? names : [];
  const found = targets.find((target) => target.name === (name ?? only ?? "dashboards"));
  if (found !== undefined) return found;
  const others = names.length === 0 ? "this stack has none" : `open takes ${list(names, "or")}`;
  if (name === undefined) throw new Error(`the name of a service or a dashboard is missing; ${others}`);
  throw new Error(`"${name}" is neither a service with a TCP port nor a dashboard; ${suggestion(name, names, others)}`);
}
