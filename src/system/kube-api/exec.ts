import { once } from "node:events";
import type { WebSocket } from "ws";
import { attempt, parseJson } from "../../plan/util/index.ts";
import { ExecError, type Status } from "./api-error.ts";
import { onChannel } from "./web-socket.ts";

/** The first version that can close the command's input. */
export const execProtocol = "v5.channel.k8s.io";
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 };

export function execPath(pod: string, container: string, command: readonly string[], hasInput: boolean): string {
  const query = new URLSearchParams({ container, stdout: "true", stderr: "true", stdin: String(hasInput) });
  for (const word of command) query.append("command", word);
  return `${pod}/exec?${query.toString()}`;
}

/** The standard output of the command behind a WebSocket. @throws ExecError */
export async function outputOf(socket: WebSocket, input: string | undefined): Promise<string> {
  const received: Buffer[][] = [[], [], [], []];
  socket.on("message", (message: Buffer) => received[message[0] ?? 0]?.push(message.subarray(1)));
  const closed = once(socket, "close").catch(() => undefined);
  socket.resume();
  if (input !== undefined) {
    const bytes = Buffer.from(input);
    const part = 32 * 1024;
    for (let at = 0; at < bytes.length; at += part)
      socket.send(onChannel(channels.stdin, bytes.subarray(at, at + part)));
    socket.send(Buffer.of(channels.close, channels.stdin));
  }
  await closed;
  const textOf = (channel: number) => Buffer.concat(received[channel] ?? []).toString();
  const status = attempt(() => parseJson(textOf(channels.status), "its status") as Status & { status?: string });
  if (status?.status === "Success") return textOf(channels.stdout);
  const code = status?.details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  const end = code === undefined ? status?.message : `command terminated with exit code ${code}`;
  const said = textOf(channels.stderr).trim();
  throw new ExecError(`${said}\n${end ?? "the connection to the container was lost"}`.trim());
}
