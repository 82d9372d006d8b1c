import { canPrompt, confirm } from "../../system/prompt.ts";
import { type Options, readWords } from "../options/options.ts";
import { engineOf, openPulumiState, recordPulumiStack } from "../../operations/stack/open-engine.ts";
import { printLine } from "../../system/output.ts";
import { removeReleases } from "../../operations/releases/remove-releases.ts";
import { type DeliveryTool, deliveryTools } from "../../plan/enums/index.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum handover argocd | flux | kubectl | quorum`: transfers a running stack to another tool, or back. */
export async function handover(argv: string[]): Promise<number> {
  const { words, options } = readWords("handover", argv);
  const { handBack, handOverTo } = await import("../../operations/gitops/hand-over.ts");
  const { show } = options;
  const confirmInTerminal = async () => {
    if (options.yes !== true && canPrompt()) await confirm();
  };
  const tool = deliveryTools.find((item) => item === words[0]);
  const run = createRun(options);
  const choice = await engineOf(run);
  if (tool === undefined) {
    // The inventory that the CLI then imports must not be taken for one of the direct engine.
    if (choice.engine === "cli" && !choice.isNew && !show) await recordPulumiStack(run, choice);
    await handBack(run, { show, confirm: confirmInTerminal }, choice.engine === "cli");
    return 0;
  }
  const inState = choice.engine === "cli" &&
    !choice.isNew && { release: async () => (await openPulumiState(run, choice)).release() };
  await handOverTo(run, tool, { show, confirm: confirmInTerminal, ...inState });
  if (show) return 0;
  // From now on, Git is the history.
  await removeReleases(run);
  for (const line of nextSteps(options, tool)) printLine(line);
  return 0;
}

function nextSteps({ stack }: Options, tool: DeliveryTool): string[] {
  const render = `npx quorum render --stack ${stack} --for ${tool} --out DIR`;
  const apply = {
    argocd: "commit DIR, then: kubectl apply -f DIR/argocd.yaml, and sync without pruning first",
    flux: "commit DIR, then: kubectl apply -f DIR/flux.yaml",
    kubectl: "kubectl apply --server-side -R -f DIR",
  }[tool];
  return [
    `next: ${render}; ${apply}`,
    "older releases of quorum do not know the handover: their up competes with the tool, and their down deletes the stack",
  ];
}
