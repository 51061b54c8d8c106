/** Reads rows from a member that has just answered, so that members that are down cost no time. */
import { setMaxListeners } from "node:events";
import { accessesOf, type MemberObservation, type Observation, serverRowOf, type Site, tlsOf } from "@ovnha/cluster";
import { targetsOf } from "@ovnha/cluster/core";
import { type Json, openSession, type TlsSource } from "@ovnha/ovsdb";
import { z } from "zod";

export type Reach = {
  readonly site: Site;
  /** By schema name. */
  readonly targets: ReturnType<typeof targetsOf>;
  readonly tls: TlsSource | undefined;
  readonly signal: AbortSignal;
};
export type Target = NonNullable<ReturnType<Reach["targets"]["get"]>>[number];

/** For one question to a server. A command over ssh or in a pod gets twice as long. */
export const ASK_MS = 5_000;
/** Enough for the names of 20,000 chassis. */
const REPLY_BYTES_MAX = 32 * 1024 * 1024;

export function reachOf(site: Site, parent: AbortSignal): Reach {
  const signal = AbortSignal.any([parent]);
  setMaxListeners(0, signal);
  return { site, targets: targetsOf(accessesOf(site), undefined), tls: tlsOf(site), signal };
}

const results = z.array(
  z.union([
    z.object({ rows: z.array(z.unknown()) }),
    z.object({ error: z.string(), details: z.string().optional() }),
    z.null(),
  ]),
);

/**
 * Returns the rows of each table, from one transaction. It prefers a current follower, to spare the leader. Undefined: no
 * member is connected to its cluster, which the findings report, or the schema is too old to have these columns.
 */
export async function selectAll(
  reach: Reach,
  observation: Observation,
  database: string,
  columnsByTable: Readonly<Record<string, readonly string[]>>,
): Promise<unknown[][] | undefined> {
  const members = observation.databases.find((each) => each.database === database)?.members ?? [];
  const connected = members.filter((member) => serverRowOf(member)?.connected === true);
  // A follower that was cut off still reports that it is connected, for a while; its index shows that it is behind.
  const [newest] = connected.toSorted((first, second) => rankOf(second) - rankOf(first));
  const target = reach.targets.get(database)?.find(({ member }) => member === newest?.member);
  if (target === undefined) return undefined;
  const selects = Object.entries(columnsByTable).map(([table, columns]) => ({
    op: "select",
    table,
    where: [],
    columns: [...columns],
  }));
  // A pod that cannot be entered may have answered at its address.
  const isFromHere = newest?.server?.via === target.remotes.join(",");
  const reply = results.parse(await query(reach, target, isFromHere, [database, ...selects]));
  if (reply.some((result) => result !== null && "error" in result && result.error === "syntax error")) return undefined;
  return reply.map((result) => {
    if (result !== null && "rows" in result) return result.rows;
    throw new Error(`${target.member} refuses to read ${database}: ${result?.details ?? result?.error}`);
  });
}

function rankOf(member: MemberObservation): number {
  const { index = 0, leader = false } = serverRowOf(member) ?? {};
  return index - (leader ? 0.5 : 0);
}

async function query(
  { tls, signal }: Reach,
  { remotes, inside, runner, appctl = [] }: Target,
  isFromHere: boolean,
  params: readonly Json[],
): Promise<unknown> {
  const socket = isFromHere ? undefined : (inside ?? remotes.find((remote) => remote.startsWith("unix:")));
  if (runner === undefined || socket === undefined) {
    const limits = { memoryMax: REPLY_BYTES_MAX };
    await using session = openSession(remotes, { tls, signal, limits, connectMs: ASK_MS, timeoutMs: ASK_MS });
    return await session.call("transact", params);
  }
  const [program = "", ...args] = [
    ...appctl.slice(0, -1),
    ...["ovsdb-client", `--timeout=${ASK_MS / 1_000}`, "--no-leader-only", "query", socket, JSON.stringify(params)],
  ];
  const { exitCode, stdout, stderr } = await runner.run(program, args, {
    timeoutMs: 2 * ASK_MS,
    signal,
    readsOnly: true,
  });
  if (exitCode !== 0) throw new Error(`ovsdb-client failed at ${runner.name}: ${stderr.trim().slice(-300)}`);
  return JSON.parse(stdout);
}
