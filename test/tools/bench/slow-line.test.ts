import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { SlowLine } from "../../../tools/bench/slow-line.ts";

async function echoServer() {
  const line = new SlowLine();
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.on("error", () => undefined).pipe(socket));
  await once(echo.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => (line[Symbol.dispose](), void echo.close()));
  const host = "127.0.0.1";
  const relay = await line.relay({ host, port: 0 }, { host, port: (echo.address() as AddressInfo).port });
  const open = () => connect((relay.address() as AddressInfo).port, host).on("error", () => undefined);
  const talk = async (exchanges: number) => {
    const socket = open();
    for (let done = 0; done < exchanges; done++) await (socket.write("x"), once(socket, "data"));
  };
  return { line, open, talk };
}

test("exchanges count in sequence, with a handshake for each connection, and once if they are simultaneous", async () => {
  const { line, talk } = await echoServer();
  await talk(3);
  expect(line.roundTrips).toBe(4);
  await Promise.all([talk(1), talk(2), talk(1)]);
  expect(line.roundTrips).toBe(7);
});

test("all bytes arrive in their order, also after one side has ended", async () => {
  const sent = randomBytes(500_000);
  expect((await buffer((await echoServer()).open().end(sent))).equals(sent)).toBe(true);
});
