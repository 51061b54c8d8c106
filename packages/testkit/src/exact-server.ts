/** A real ovsdb-server with one database, asked in JSON with exact integers. Codecs and schema rules are compared with it. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Json, type JsonObject, parseJsonExact, stringifyJson } from "@ovnha/client/core";
import { removeFolder, temporaryFolder } from "./processes.ts";
import { rawRequest } from "./raw-client.ts";
import { type OvsdbServer, startStandalone } from "./server.ts";

/** Returns why `ovsdb-tool create` refuses a schema. Undefined: it accepts the schema. */
export function toolVerdict(schema: Json): string | undefined {
  const folder = temporaryFolder();
  try {
    const file = writeSchema(folder, schema);
    const { status, stderr } = spawnSync("ovsdb-tool", ["create", join(folder, "db"), file], { encoding: "utf8" });
    if (status === null) throw new Error("ovsdb-tool did not run");
    return status === 0 ? undefined : stderr.trim();
  } finally {
    removeFolder(folder);
  }
}

function writeSchema(folder: string, schema: Json): string {
  const file = join(folder, "lab.ovsschema");
  writeFileSync(file, stringifyJson(schema));
  return file;
}

export class ExactServer implements AsyncDisposable {
  readonly remote: string;
  readonly #server: OvsdbServer;

  private constructor(server: OvsdbServer) {
    this.#server = server;
    this.remote = server.unix;
  }

  /** Starts a server with an empty database of this schema. */
  static async start(schema: Json): Promise<ExactServer> {
    const folder = temporaryFolder();
    try {
      return new ExactServer(await startStandalone({ schemas: [writeSchema(folder, schema)], listen: "unix" }));
    } finally {
      removeFolder(folder);
    }
  }

  /** Returns the result of a call. Rejects with the server's error as JSON text. */
  async call(method: string, params: readonly Json[]): Promise<Json> {
    const text = await rawRequest(this.remote, stringifyJson({ method, params, id: 1 }), 60_000);
    const { error = null, result = null } = parseJsonExact(text) as JsonObject;
    if (error !== null) throw new Error(stringifyJson(error));
    return result;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server[Symbol.asyncDispose]();
  }
}
