/** Clients that insert and delete rows all the time, through whichever member accepts them, and measure how long they could not. */
import { rawCall, waitFor } from "@ovnha/testkit";

const PACE_MS = 50;
const WRITE_MS = 5_000;

export class Clients implements AsyncDisposable {
  readonly #remotes: readonly string[];
  readonly #running: Promise<unknown>;
  #isOver = false;
  #lastMs: number = performance.now();
  #longestMs = 0;

  constructor(remotes: readonly string[], count = 2) {
    this.#remotes = remotes;
    this.#running = Promise.all(Array.from({ length: count }, (_none, client) => this.#run(client)));
  }

  /** The longest time between two acknowledged writes since the last call, in ms. Waits for the next write. */
  async pauseMs(): Promise<number> {
    const askedMs = performance.now();
    await waitFor(() => this.#lastMs > askedMs, { what: "an acknowledged write", deadlineMs: 600_000 });
    const pause = this.#longestMs;
    this.#longestMs = 0;
    return pause;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  async #run(client: number): Promise<void> {
    for (let count = 0; !this.#isOver; count++) {
      const insert = { op: "insert", table: "Address_Set", row: { name: `client${client}-${count}` } };
      const where = [["name", "==", `client${client}-${count - 1}`]];
      const operation = count % 3 === 2 ? { op: "delete", table: "Address_Set", where } : insert;
      for (const remote of this.#remotes) if (await this.#write(remote, operation)) break;
      await new Promise((resolve) => setTimeout(resolve, PACE_MS));
    }
  }

  async #write(remote: string, operation: object): Promise<boolean> {
    const call = rawCall(remote, "transact", ["OVN_Northbound", operation as never], WRITE_MS);
    const result = await call.catch(() => undefined);
    const isDone = Array.isArray(result) && result.every((each) => each !== null && !("error" in Object(each)));
    if (!isDone) return false;
    const nowMs = performance.now();
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs);
    this.#lastMs = nowMs;
    return true;
  }
}
