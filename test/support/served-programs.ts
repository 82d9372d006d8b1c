import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { type ServedProgram, servedPrograms } from "./commands/children.ts";
import { fakeProgram } from "./fake-program.ts";
import type { Response } from "./stored-cluster.ts";

/**
 * Replaces a program with a function of the test, until that ends. A command in the test's process calls the function directly. Other
 * callers get a shell script, as starting Node for each call would take most of their time.
 *
 * @returns its path
 */
export async function serveProgram(
  name: string,
  readsInput: string,
  respond: ServedProgram["respond"],
): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    let request = "";
    sockets.add(socket.once("close", () => sockets.delete(socket)));
    socket.setEncoding("utf8").on("error", () => undefined);
    socket.on("data", (text: string) => {
      const [count, input = "", ...args] = (request += text).split("\0");
      if (args.length <= Number(count)) return;
      const response = respond(args.slice(0, -1), input);
      socket.write(`${response.code}\n${response.text}`);
      if (response.keepsRunning !== true) socket.end();
      socket.once("close", () => response.onEnd?.());
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const path = fakeProgram(
    name,
    `input=; case "$*" in *"${readsInput}"*) input=$(cat);; esac
exec 3<>/dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}
printf '%s\\0' "$#" "$input" "$@" >&3
read -r code <&3
((code)) || exec cat <&3
cat <&3 >&2
exit "$code"`,
  );
  servedPrograms.set(path, { readsInput, respond });
  onTestFinished(() => void servedPrograms.delete(path));
  return path;
}

const kubeconfig = JSON.stringify({
  kind: "Config",
  clusters: [{ name: "a", cluster: { server: "https://fake.invalid" } }],
});

/**
 * Hosts behind the ssh of this test, on which every script succeeds.
 *
 * @param respond answers instead, unless it returns undefined
 * @returns the scripts that they have got
 */
export async function fakeSsh(respond?: (address: string, script: string) => Response | undefined): Promise<string[]> {
  const scripts: string[] = [];
  await serveProgram("ssh", "", (args, script) => {
    scripts.push(script);
    const response = respond?.(args.at(-2) ?? "", script);
    if (response !== undefined) return response;
    // A script first prints its marker, and a report ends with the name of its host.
    const [, marker = ""] = /^echo (quorum-[a-z]+)$/m.exec(script) ?? [];
    const [, host = ""] = /^ *echo "(host [a-z0-9-]+)"$/m.exec(script) ?? [];
    const printsKubeconfig = marker === "quorum-step" || /\bsed "s.+ \S+admin\.conf\b/.test(script);
    return { code: 0, text: `${marker}\n${printsKubeconfig ? kubeconfig : host}\n` };
  });
  return scripts;
}
