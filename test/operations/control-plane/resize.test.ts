import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { resize } from "../../../src/operations/control-plane/resize.ts";
import { readWords } from "../../../src/cli/options/options.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";
import { threeHosts } from "../../support/three-hosts.ts";
import { createRun } from "../../../src/cli/create-run.ts";

const control = '{"node-role.kubernetes.io/control-plane":""}';
const hosts = [1, 2, 3].map((last) => {
  const [name, address] = ["abc".charAt(last - 1), `192.0.2.${last}`];
  return [
    `main-member ${last}f, started, ${name}, https://${address}:2380, https://${address}:2379, false`,
    `main-status [{"Endpoint":"https://${address}:2379","Status":{"header":{"member_id":${last}},"leader":1}}]`,
    `node ${name}\t${address}\t${control}\t\tTrue\t\tv1.37.2`,
  ].join("\n");
});

/** A fake ssh to the planned cluster, with an extra worker at 192.0.2.9. @param worker the script that simulates it */
function sshTo(worker: string, residents = ""): void {
  fakeProgram(
    "ssh",
    `script=$(cat)
case $* in *192.0.2.9*) ${worker}; exit ;; esac
echo quorum-operation
case $script in
*"--dry-run=server"*) printf '%s' '${residents}'; echo complete ;;
*) name=$(echo "$*" | sed 's/.*192.0.2.//; s/ .*//; y/123/abc/')
  printf 'cluster test\\nauthorities yes\\njoined whole\\npod kube-apiserver\\nfact endpoint 192.0.2.200:8443\\n'
  cat <<'ANSWER'
${hosts.join("\n")}
node w\t192.0.2.9\t{}\t\tTrue\t\tv1.37.2
ANSWER
  echo "host $name" ;;
esac`,
  );
}

let output = "";
async function show(): Promise<string> {
  output = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    output += String(text);
    return true;
  });
  const controlPlane = threeHosts();
  const plan = planControlPlane(controlPlane);
  // Under another name, as stack dev may have a kubeconfig on this machine.
  const stack = ["--stack", "resized", "--config-file", join(projectRoot, "Pulumi.dev.yaml")];
  const { options } = readWords("control-plane", ["resize", "--show", ...stack]);
  const settings = { workspace: temporaryWorkspace(), controlPlane, log: () => undefined };
  const context = { ...createRun(options), plan, settings, steps: { settings: controlPlane, plan } };
  await resize(context);
  return output;
}
afterEach(() => void vi.restoreAllMocks());

test("a worker that quorum added and that was removed from the file is shown with its steps", async () => {
  sshTo("echo quorum-operation; echo own");
  expect(await show()).toMatch(/drains w[^]*resets Kubernetes[^]*deletes the node w/);
});

test.each([
  ["a node that quorum has not added", "echo quorum-operation"],
  ["a Ready node without access by SSH", "echo 'Permission denied (publickey).' >&2; exit 255"],
])("%s is kept", async (_, worker) => {
  sshTo(worker);
  const text = await show();
  expect(text).toMatch(/^w is not in the stack file, but quorum has not added it either/);
  expect(text).toContain("there is nothing to resize");
});

test("a local volume on a departing host blocks the change", async () => {
  sshTo("echo quorum-operation; echo own", "volume w\tpv-1\tapps/data-db-0\t10Gi\tBound\n");
  expect(await failureOf(show)).toMatch(/hosts\.w has the volume of apps\/data-db-0 \(10Gi\) on its disk/);
});
