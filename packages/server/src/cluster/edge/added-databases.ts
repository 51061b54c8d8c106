/** The standalone databases that `ovsdb-server/add-db` puts beside that of a member. As with ovsdb-server, they end with its run. */
import { realpathSync, statSync } from "node:fs";
import { DbFileError } from "@ovnha/dbfile";
import { openStandalone, type StandaloneFile } from "../../file/edge/standalone-file.ts";
import type { Served } from "../../session/served.ts";
import type { DatabaseServer } from "../../session/server.ts";
import type { ServerDatabase } from "../../session/server-database.ts";
import type { Life } from "./life.ts";

const DATABASES_MAX = 64;

type Added = { readonly path: string; readonly served: Served; readonly file: StandaloneFile };

/** Methods throw an error whose message is the answer of the command. */
export class AddedDatabases implements Disposable {
  readonly #server: DatabaseServer;
  readonly #status: ServerDatabase;
  readonly #life: Life;
  readonly #added = new Map<string, Added>();

  constructor(server: DatabaseServer, status: ServerDatabase, life: Life) {
    this.#server = server;
    this.#status = status;
    this.#life = life;
  }

  get names(): string[] {
    return [...this.#added.keys()];
  }

  async add(given: string): Promise<void> {
    const found = statSync(given, { throwIfNoEntry: false });
    if (found?.isFile() !== true)
      throw new Error(
        `I/O error: ${given}: open failed (${found ? "Not a regular file" : "No such file or directory"})`,
      );
    const path = realpathSync(given);
    if ([...this.#added.values()].some((added) => added.path === path))
      throw new Error(`ovsdb error: ${given}: already open`);
    const { database, file } = await openStandalone(path, {}).catch((error: unknown) => {
      if (!(error instanceof DbFileError) || error.code !== "WRONG_FORMAT") throw error;
      throw new Error(
        `${given} is a clustered database, and an embedded member can serve only one of those; start another member for this file`,
      );
    });
    const refusal = this.#refusalOf(database.name);
    if (refusal !== undefined) {
      file[Symbol.dispose]();
      throw new Error(`ovsdb error: ${database.name}: ${refusal}`);
    }
    const served = Object.assign(this.#server.serve(database), { store: file });
    this.#added.set(database.name, { path, served, file });
    this.publish(served);
  }

  #refusalOf(name: string): string | undefined {
    if (this.#life.isOver) return "the server has stopped";
    if (this.#server.databases.has(name) || this.#server.joining.has(name)) return "duplicate database name";
    return this.#added.size < DATABASES_MAX
      ? undefined
      : `the limit of ${DATABASES_MAX} added databases is reached; remove one first`;
  }

  /** Updates the row of an added database in `_Server`, and ignores any other. */
  publish({ database }: Served): void {
    const status = { model: "standalone", connected: true, leader: true, database } as const;
    if (this.#added.has(database.name)) this.#status.update(database.name, status, this.#life.clock.nowMs());
  }

  compact(name: string): void {
    const added = this.#added.get(name);
    added?.file.replace(added.served.database, this.#life.clock.wallMs());
  }

  remove(name: string): void {
    const added = this.#added.get(name);
    if (added === undefined) return;
    const nowMs = this.#life.clock.nowMs();
    this.#added.delete(name);
    this.#server.transactions.replace(added.served, added.served.database, nowMs);
    this.#server.databases.delete(name);
    this.#status.remove(name, nowMs);
    added.file[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    for (const { file } of this.#added.values()) file[Symbol.dispose]();
  }
}
