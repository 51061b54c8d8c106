/** Watches which chassis claim which ports. It monitors changes only, so the size of Southbound does not matter. */
import { openSession } from "@ovnha/client";
import { z } from "zod";
import { type Observation, serverRowOf } from "../../types.ts";
import { DATABASE_OF } from "../../../site/targets.ts";
import { clientCommand } from "../../../reach/edge/query.ts";
import type { Target } from "../../../site/targets.ts";
import { remoteThere } from "../../edge/ask.ts";
import type { ContestedPort } from "../types.ts";
import { askRows, newestOf, type Reach } from "./questions.ts";

/** Each ovn-controller takes a port back about twice a second. */
const WATCH_SECONDS = 3;
/** Fewer entries between two observations are too few for a contest. */
const ENTRIES_LEAST = 2;
/** A migration moves a port once, and one that is undone moves it twice. */
const CLAIMS_LEAST = 3;
const CLAIMS_MAX = 100_000;
const COLUMNS = ["logical_port", "chassis"];

type Claim = { readonly port: string; readonly chassis: string };

const claimed = z.tuple([z.literal("uuid"), z.string()]).transform(([, id]) => id);
const claimRow = z.object({ logical_port: z.string(), chassis: claimed });
const chassisRows = z.array(z.object({ _uuid: claimed, name: z.string() }));
const update = z.object({ Port_Binding: z.record(z.string(), z.object({ new: z.unknown() })) });
const printed = z.object({ headings: z.array(z.string()), data: z.array(z.array(z.unknown())) });

/** Returns the ports that chassis take from each other. It watches only if Southbound has changed between the observations. */
export async function readContested(reach: Reach, first: Observation, last: Observation): Promise<ContestedPort[]> {
  const newest = newestOf(reach, last, DATABASE_OF.sb);
  if (newest === undefined || indexOf(last) - indexOf(first) < ENTRIES_LEAST) return [];
  const socket = newest.isFromHere ? undefined : remoteThere(newest.target);
  const rows = await (socket === undefined
    ? watchHere(reach, newest.target)
    : watchThere(reach, newest.target, socket));
  const contested = contestedIn(rows.flatMap(claimOf));
  if (contested.length === 0) return [];
  const tables = await askRows(reach, DATABASE_OF.sb, [{ table: "Chassis", columns: ["_uuid", "name"] }], last)(last);
  const names = new Map(chassisRows.parse(tables?.[0] ?? []).map(({ _uuid, name }) => [_uuid, name]));
  return contested.map(([port, ids]) => ({ port, chassis: [...new Set(ids)].map((id) => names.get(id) ?? id).sort() }));
}

function indexOf({ databases }: Observation): number {
  const members = databases.find(({ database }) => database === DATABASE_OF.sb)?.members ?? [];
  return Math.max(0, ...members.map((member) => serverRowOf(member)?.index ?? 0));
}

/** A row without a chassis is a release. */
function claimOf(row: unknown): Claim[] {
  const { data } = claimRow.safeParse(row);
  return data === undefined ? [] : [{ port: data.logical_port, chassis: data.chassis }];
}

function contestedIn(claims: readonly Claim[]): [port: string, chassis: string[]][] {
  const owners = new Map<string, string[]>();
  for (const { port, chassis } of claims) {
    const earlier = owners.get(port) ?? [];
    if (earlier.at(-1) !== chassis) earlier.push(chassis);
    owners.set(port, earlier);
  }
  return [...owners].filter(([, all]) => all.length >= CLAIMS_LEAST);
}

async function watchHere({ tls, signal, timeoutMs }: Reach, { remotes }: Target): Promise<unknown[]> {
  await using session = openSession(remotes, { tls, signal, connectMs: timeoutMs, timeoutMs });
  const notifications = session.notifications();
  const select = { initial: false, insert: false, delete: false, modify: true };
  await session.call("monitor", [DATABASE_OF.sb, "claims", { Port_Binding: [{ columns: COLUMNS, select }] }]);
  const timer = setTimeout(() => void session.close(), WATCH_SECONDS * 1_000);
  const rows: unknown[] = [];
  try {
    for await (const { params } of notifications) {
      for (const change of Object.values(update.safeParse(params[1]).data?.Port_Binding ?? {})) rows.push(change.new);
      if (rows.length >= CLAIMS_MAX) break;
    }
  } finally {
    clearTimeout(timer);
  }
  return rows;
}

async function watchThere(
  { signal, timeoutMs }: Reach,
  { runner, toolPrefix }: Target,
  socket: string,
): Promise<unknown[]> {
  const changes = `!initial,!insert,!delete,${COLUMNS.join(",")}`;
  const words = ["--format=json", "monitor", socket, DATABASE_OF.sb, "Port_Binding", changes];
  const [program = "", ...args] = clientCommand({ timeoutMs: WATCH_SECONDS * 1_000, toolPrefix }, ...words);
  // The time limit is the only way in which ovsdb-client ends, so its exit code says nothing.
  const result = await runner?.run(program, args, { timeoutMs: 2 * timeoutMs, signal, readsOnly: true });
  const lines = result?.stdout.split("\n").slice(0, -1) ?? [];
  return lines
    .filter((line) => line.startsWith("{"))
    .flatMap((line) => {
      const { headings, data } = printed.parse(JSON.parse(line));
      return data.map((cells) => Object.fromEntries(headings.map((heading, index) => [heading, cells[index]])));
    })
    .filter(({ action }) => action === "new");
}
