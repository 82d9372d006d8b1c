import { expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { stackSections } from "../support/stack-sections.ts";

it.each([
  ["own hosts delete unused images below the disk's warning", "prod", 4, {}, [70, 65]],
  ["but not in edition 3", "prod", 3, {}, [undefined, undefined]],
  ["nor if the stack sets one threshold", "prod", 4, { imageGCLowThresholdPercent: 75 }, [undefined, 75]],
  ["local hosts keep theirs", "dev", 4, {}, [99, 98]],
] as const)("%s", (_, stack, edition, kubelet, expected) => {
  const sections = stackSections(stack);
  const { controlPlane } = parseConfig({
    ...sections,
    edition,
    controlPlane: { ...sections["controlPlane"], kubelet },
  });
  const settings = controlPlane.mode === "kubeadm" ? controlPlane.kubelet : {};
  expect([settings["imageGCHighThresholdPercent"], settings["imageGCLowThresholdPercent"]]).toEqual(expected);
});
