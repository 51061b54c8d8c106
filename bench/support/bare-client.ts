/** A client that parses nothing, so that a benchmark measures the server. */
import { connect, type Socket } from "node:net";

/** Both servers end a reply with this. */
const END = '"error":null}';
const buffer = Buffer.alloc(1 << 20);

export class BareClient implements Disposable {
  /** Received so far. */
  bytes = 0;
  readonly #socket: Socket;
  #onChunk: (chunk: Buffer) => void = () => {};
  #fail: (error: Error) => void = () => {};

  constructor(remote: string) {
    const callback = (length: number): boolean => {
      this.bytes += length;
      this.#onChunk(buffer.subarray(0, length));
      return true;
    };
    this.#socket = connect({
      port: Number(remote.split(":")[2]),
      host: "127.0.0.1",
      noDelay: true,
      onread: { buffer, callback },
    });
    // Both servers ignore this. Without it they would send probes, which this client does not answer.
    const alive = setInterval(() => this.#socket.write('{"id":null,"method":"cancel","params":["none"]}'), 2_000);
    this.#socket.on("close", () => clearInterval(alive));
    this.#socket.on("error", () => {}).on("close", () => this.#fail(new Error(`${remote} closed the connection`)));
  }

  /** Sends a request, and waits for the end of its reply. Rejects if a short reply reports an error. */
  call(method: string, params: readonly unknown[]): Promise<void> {
    this.#socket.write(JSON.stringify({ id: 1, method, params }));
    let tail = "";
    return this.#until((chunk) => {
      tail = tail.slice(-END.length) + chunk.toString("latin1", Math.max(0, chunk.length - 1_000));
      if (tail.includes('"details":')) this.#fail(new Error(`${method} failed: ${tail}`));
      return tail.endsWith(END);
    });
  }

  /** Waits for an update that contains this text, which has no brace. */
  sees(text: string): Promise<void> {
    let tail = Buffer.alloc(0);
    return this.#until((chunk) => {
      // Updates end with a brace; only a chunk that ends in the middle of one must be remembered.
      const whole = tail.length === 0 ? chunk : Buffer.concat([tail, chunk]);
      if (chunk.at(-1) !== 0x7d || tail.length > 0)
        tail = Buffer.from(chunk.at(-1) === 0x7d ? [] : whole.subarray(-text.length));
      return whole.includes(text);
    });
  }

  #until(isLast: (chunk: Buffer) => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#fail = reject;
      this.#onChunk = (chunk) => {
        if (isLast(chunk)) resolve();
      };
    });
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}
