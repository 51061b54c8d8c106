/** Asks a server where it listens for clients. */
import type { Json } from "@ovnha/client";
import type { Target } from "../../../site/targets.ts";
import { type AskOptions, askTransaction, controlOf, timed } from "../../edge/ask.ts";

const LISTENERS_MAX = 32;

/** Returns the server's remotes, with each `db:` remote replaced by its Connection rows. Returns undefined if any are unknown. */
export async function askListeners(target: Target, options: AskOptions): Promise<string[] | undefined> {
  const control = controlOf(target, options);
  const remotes = control && (await timed(control.name, () => control.listRemotes()));
  if (remotes?.ok !== true || remotes.value.length > LISTENERS_MAX) return undefined;
  const socket = remotes.value.find((remote) => remote.startsWith("punix:/"))?.slice(1);
  const expanded = await Promise.all(
    remotes.value.map(async (remote) => {
      if (!remote.startsWith("db:")) return [remote];
      const database = /^db:(\w+),\w+,connections$/.exec(remote)?.[1];
      if (database === undefined || socket === undefined) return undefined;
      const query = [database, { op: "select", table: "Connection", where: [], columns: ["target"] }];
      const rows = await askTransaction({ ...target, remotes: [socket], inside: undefined }, query, targetsIn, options);
      return rows.ok ? rows.value : undefined;
    }),
  );
  return expanded.every((targets) => targets !== undefined) ? expanded.flat() : undefined;
}

function targetsIn(results: Json): string[] | undefined {
  const rows = (results as readonly ({ readonly rows?: unknown } | null)[] | null)?.[0]?.rows;
  return Array.isArray(rows) && rows.length <= LISTENERS_MAX ? rows.map((row) => String(row?.target)) : undefined;
}
