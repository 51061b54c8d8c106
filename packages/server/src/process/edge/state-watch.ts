/** Follows what a real server reports about its database in `_Server` (ovsdb-server(5)). */
import type { Json, JsonObject } from "@ovnha/client/core";
import { type Connection, request, socketDialer } from "@ovnha/client/transport";
import type { ServerProcess } from "./server-process.ts";

type State = { readonly isLeader: boolean; readonly isConnected: boolean; readonly index: number };
type Rows = Readonly<Record<string, { readonly new?: JsonObject }>>;

const STOPPED: State = { isLeader: false, isConnected: false, index: 0 };
const COLUMNS = ["model", "leader", "connected", "index"];
/** The pause before a lost connection is opened again, in ms. */
const REDIAL_MS = 5;
/** A server that needs longer is busy or was paused meanwhile. Its last state then counts. */
const ANSWER_MS = 2_000;

export class StateWatch {
  readonly #process: ServerProcess;
  readonly #changed: () => void;
  readonly #waiting = new Map<number, () => void>();
  #state = STOPPED;
  #row: string | undefined;
  #connection: Connection | undefined;
  #lastId = 0;

  /** `changed` is also called when the process has ended. */
  constructor(process: ServerProcess, changed: () => void) {
    this.#process = process;
    this.#changed = changed;
  }

  get state(): State {
    return this.#process.isRunning ? this.#state : STOPPED;
  }

  /** Connects to a process that has just started. Resolves when its state is known, or it has ended. */
  open(): Promise<void> {
    this.#state = STOPPED;
    return this.#dial();
  }

  #dial(): Promise<void> {
    this.#connection?.close();
    const connection = socketDialer()(
      { kind: "unix", path: this.#process.socket },
      {
        opened: () => {},
        bytes: () => {},
        message: (message) => {
          if ("method" in message) return this.#update((message.params as readonly Json[])[1]);
          if ("result" in message) this.#update(message.result as Json);
          this.#waiting.get(message.id as number)?.();
        },
        closed: () => {
          if (this.#connection === connection) this.#redial(connection);
        },
      },
    );
    this.#connection = connection;
    return this.#ask("monitor", ["_Server", null, { Database: { columns: COLUMNS } }]);
  }

  /** A server that runs closes connections too, such as for a conversion. */
  #redial(closed: Connection): void {
    for (const done of this.#waiting.values()) done();
    if (this.#process.isRunning) setTimeout(() => this.#connection === closed && this.#dial(), REDIAL_MS);
    else {
      this.#connection = undefined;
      this.#changed();
    }
  }

  #update(update: Json | undefined): void {
    const rows = (update as { readonly Database?: Rows } | undefined)?.Database ?? {};
    for (const [uuid, { new: row }] of Object.entries(rows)) {
      // A member that has left its cluster removes the row.
      if (row === undefined && uuid === this.#row) this.#state = STOPPED;
      if (row?.["model"] !== "clustered") continue;
      const index = typeof row["index"] === "number" ? row["index"] : 0;
      this.#state = { isLeader: row["leader"] === true, isConnected: row["connected"] === true, index };
      this.#row = uuid;
    }
    this.#changed();
  }

  /** Resolves when all changes until now have arrived: a server sends pending updates before it reads a request. */
  async refresh(): Promise<void> {
    if (this.#process.isRunning && !this.#process.isPaused) await this.#ask("echo", []);
  }

  #ask(method: string, params: readonly Json[]): Promise<void> {
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#waiting.get(id)?.(), ANSWER_MS);
      this.#waiting.set(id, () => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        resolve();
      });
      this.#connection?.send(request(id, method, params));
    });
  }
}
