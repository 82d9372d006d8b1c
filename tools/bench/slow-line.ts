import { once } from "node:events";
import { connect, createServer, type ListenOptions, type NetConnectOpts, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const roundTripMilliseconds = 100;
const bytesPerMillisecond = 20e6 / 8 / 1000;

async function until(time: number): Promise<void> {
  if (time - performance.now() >= 1) await sleep(time - performance.now());
}

/** One direction of the line, which all connections share. */
class Lane {
  #freeAt = 0;

  /**
   * Copies a socket's bytes to another, with the line's delay and rate.
   *
   * @param opensAt when the connection's handshake ends
   * @param onSend called when a chunk is sent; what it returns is called when that chunk arrives
   */
  async carry(from: Socket, to: Socket, opensAt: number, onSend: () => () => void): Promise<void> {
    let delivered = Promise.resolve();
    const deliver = (sentAt: number, action: () => void): void => {
      delivered = delivered.then(() => until(Math.max(sentAt, opensAt) + roundTripMilliseconds / 2)).then(action);
    };
    try {
      for await (const chunk of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        const onArrival = onSend();
        const sentAt = Math.max(this.#freeAt, performance.now()) + chunk.length / bytesPerMillisecond;
        this.#freeAt = sentAt;
        deliver(sentAt, () => {
          onArrival();
          to.write(chunk);
        });
        await until(sentAt);
      }
      deliver(performance.now(), () => to.end());
    } catch {
      deliver(performance.now(), () => to.destroy());
    }
  }
}

/** TCP relays that share a line of 100 ms and 20 Mbit/s in each direction, without loss or slow start. */
export class SlowLine implements Disposable {
  readonly #up = new Lane();
  readonly #down = new Lane();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #roundTrips = 0;

  /**
   * The longest chain so far of exchanges, of which each began after the answer to an earlier one had arrived. The relay sees only
   * encrypted bytes, so handshakes count too.
   */
  get roundTrips(): number {
    return this.#roundTrips;
  }

  async relay(at: ListenOptions, target: NetConnectOpts): Promise<Server> {
    const options = { allowHalfOpen: true, noDelay: true };
    const server = createServer(options, (client) => this.#join(client, connect({ ...target, ...options })));
    this.#servers.push(server);
    await once(server.listen(at), "listening");
    return server;
  }

  #join(client: Socket, server: Socket): void {
    for (const socket of [client, server])
      this.#sockets.add(socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket)));
    const opensAt = performance.now() + roundTripMilliseconds;
    // The first exchange follows TCP's handshake.
    let latest = this.#roundTrips + 2;
    void this.#up.carry(client, server, opensAt, () => {
      const position = this.#roundTrips + 1;
      return () => void (latest = Math.max(latest, position));
    });
    void this.#down.carry(server, client, opensAt, () => {
      const position = latest;
      return () => void (this.#roundTrips = Math.max(this.#roundTrips, position));
    });
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
