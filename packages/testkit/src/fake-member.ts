/** A fake server with the `_Server` row that a test wants: a member that is behind, of another cluster, or stops answering. */
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { Json } from "@ovnha/client";
import { FrameReader } from "@ovnha/client/core";
import { LAB_SCHEMA } from "./lab-database.ts";
import { temporaryFolder } from "./processes.ts";

export type FakeRow = {
  readonly model?: string;
  readonly connected?: boolean;
  readonly leader?: boolean;
  readonly cid?: string;
  readonly sid?: string;
  readonly index?: number;
  /** The server id after the first monitor: the database was replaced during the connection. */
  readonly sidThen?: string;
};

export type FakeMember = AsyncDisposable & {
  readonly remote: string;
  /** Resolves when a client has called this method. */
  asked(method: string): Promise<void>;
};

/** Starts a server with `LAB_SCHEMA`. It answers `monitor_cond_since` with `reply`, or not at all if that is undefined. */
export async function fakeMember(row: FakeRow, reply?: Json): Promise<FakeMember> {
  const path = join(temporaryFolder(), "fake.sock");
  const sockets = new Set<Socket>();
  const waiting = new Map<string, () => void>();
  const seen = new Set<string>();
  const optional = (value: string | undefined): Json => (value === undefined ? ["set", []] : ["uuid", value]);
  const answer = (method: string, params: readonly Json[]): Json | undefined => {
    if (method === "get_schema") return LAB_SCHEMA as unknown as Json;
    if (method === "monitor_cond_since") return reply;
    if (method === "list_dbs") return ["Lab", "_Server"];
    if (method === "transact" && params[0] === "_Server")
      return !JSON.stringify(params).includes('"Lab"')
        ? [{ rows: [] }, { rows: [] }]
        : [
            {
              rows: [
                {
                  name: "Lab",
                  model: row.model ?? "clustered",
                  connected: row.connected ?? true,
                  leader: row.leader ?? false,
                  schema: "{}",
                  cid: optional(row.cid),
                  sid: optional(seen.has("monitor_cond_since") ? (row.sidThen ?? row.sid) : row.sid),
                  index: row.index ?? ["set", []],
                },
              ],
            },
            { rows: [] },
          ];
    return {};
  };
  const server = createServer((socket) => {
    sockets.add(socket);
    const reader = new FrameReader();
    socket.on("error", () => {});
    socket.on("data", (chunk: Buffer) => {
      reader.push(chunk);
      for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
        const method = String(frame["method"]);
        const result = answer(method, (frame["params"] ?? []) as Json[]);
        seen.add(method);
        waiting.get(method)?.();
        if (result !== undefined) socket.write(JSON.stringify({ id: frame["id"], result, error: null }));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return {
    remote: `unix:${path}`,
    asked: (method) => (seen.has(method) ? Promise.resolve() : new Promise((resolve) => waiting.set(method, resolve))),
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
