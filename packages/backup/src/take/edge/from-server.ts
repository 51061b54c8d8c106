/** Reads one database from the best member of a cluster into a file that has a temporary name. */
import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { isKeyRow } from "@ovnha/client/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import type { ServerRow } from "@ovnha/cluster";
import { type Json, OvsdbError } from "@ovnha/client";
import { parseSchema, stringifyJson } from "@ovnha/client/core";
import { globalTableOf } from "../../catalogue/identity.ts";
import { BackupError } from "../../error.ts";
import type { BackupCluster, BackupSource } from "../../store/manifest.ts";
import { type Candidate, chooseMembers, type ChooseOptions, memberFarAhead, withRemote } from "../choose-member.ts";
import { canPause } from "../can-pause.ts";
import { persistentColumns } from "../rows.ts";
import { isSameServer, type MemberAnswer } from "../voters.ts";
import { type Members, membersOf, type Servers } from "./ask.ts";
import { BatchedSnapshot } from "./batched-snapshot.ts";
import { CONNECT_MS, type OnRowText, RowSession } from "./row-session.ts";
import { StandaloneWriter, type Written } from "./standalone-writer.ts";

export type FromServerOptions = Omit<ChooseOptions, "cid"> & {
  readonly connectMs?: number | undefined;
  readonly silenceMs?: number | undefined;
  readonly gzipLevel?: number | undefined;
  readonly bytesMax: number;
  /** Limit for a member to apply what another member had applied when it was asked, in ms. */
  readonly catchUpMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly onRows?: ((rows: number, bytes: number) => void) | undefined;
};

/** What was written, and what the manifest says about it. */
export type Taken = Written & {
  readonly createdAt: Date;
  readonly database: string;
  readonly schema: { readonly version?: string | undefined; readonly cksum?: string | undefined };
  readonly cluster?: BackupCluster | undefined;
  readonly rows: { readonly [table: string]: number };
  readonly keyRows: number;
  readonly source: BackupSource;
  readonly nbCfg?: number | undefined;
  readonly globalRow?: string | undefined;
  /** The other clusters with which members have answered. */
  readonly otherClusterIds?: readonly string[] | undefined;
};

/** If the schema is converted during a backup, the rows are read again, this often at most. */
const ATTEMPTS = 3;
const POLL_MS = 20;
const ACCEPT_STALE = "To back up data that may be stale, run ovnha backup take with --accept disconnected";

/** @throws BackupError `NO_SOURCE` with a reason for each member, if none can be read until the end */
export async function takeFromServer(
  servers: Servers,
  database: string,
  partial: string,
  options: FromServerOptions,
): Promise<Taken> {
  const { connectMs = CONNECT_MS, signal } = options;
  const members = membersOf(servers, database, { connectMs, signal });
  const { answers, warnings } = await withoutFalseIndex(members, options);
  const choice = chooseMembers(answers, { ...options, cid: members.cid });
  const reasons = choice.refused.map(({ remote, reason }) => withRemote(remote, reason));
  for (const candidate of choice.candidates) {
    const { member, row } = candidate;
    try {
      await using session = new RowSession(member.remote, { ...options, ...members.way });
      // After one member has failed, the cluster may depend on all the others.
      const inBatches = !canPause(member, candidate === choice.candidates[0] ? answers : [member]);
      const taken = await takeFromSession(session, candidate, database, partial, { ...options, inBatches });
      const source: BackupSource = {
        kind: "server",
        place: member.remote,
        model: modelOf(row),
        ...(row.model === "clustered" ? { role: row.leader ? "leader" : "follower" } : {}),
        asked: answers.length,
        answered: choice.answered,
        warnings: [...warnings, ...choice.warnings],
        mayBeOld: row.model === "relay" || !row.connected || member.role === "standby",
      };
      const otherClusterIds = answers.flatMap((each) => each.row?.cid ?? []).filter((id) => id !== row.cid);
      return { ...taken, source, otherClusterIds };
    } catch (error) {
      await rm(partial, { force: true });
      if (signal?.aborted || !isOfMember(error)) throw error;
      reasons.push(withRemote(member.remote, (error as Error).message));
    }
  }
  const lenient = chooseMembers(answers, { accept: "any", cid: members.cid });
  if (choice.candidates.length === 0 && lenient.candidates.length > 0) reasons.push(ACCEPT_STALE);
  throw new BackupError("NO_SOURCE", `cannot back up ${database} from any server:\n  ${reasons.join("\n  ")}`);
}

/** Leaves out members that report a log index which no other member reaches; see {@link memberFarAhead}. */
async function withoutFalseIndex(
  members: Members,
  { catchUpMs, signal }: FromServerOptions,
): Promise<{ readonly answers: readonly MemberAnswer[]; readonly warnings: readonly string[] }> {
  const warnings: string[] = [];
  let answers: readonly MemberAnswer[] = await members.ask();
  for (;;) {
    const ahead = memberFarAhead(answers, members.cid);
    if (ahead === undefined) return { answers, warnings };
    const { remote } = ahead.member;
    const index = ahead.row.index ?? 0;
    const endMs = performance.now() + catchUpMs;
    const isAhead = (answer: MemberAnswer): boolean => answer.remote === remote || isSameServer(answer, ahead.member);
    const isReached = async (): Promise<boolean> =>
      (await members.ask()).some((now) => !isAhead(now) && (now.row?.index ?? 0) >= index);
    for (;;) {
      if (await isReached()) return { answers, warnings };
      if (performance.now() > endMs) break;
      await delay(POLL_MS, undefined, { signal });
    }
    const problem = `the server reports log index ${index}, which no other member reached within ${formatDuration(catchUpMs)}`;
    warnings.push(`${remote} was skipped: ${problem}`);
    // The skipped server remains one voter, however many addresses it has.
    answers = answers.flatMap((each) => (each === ahead.member ? { remote, problem } : isAhead(each) ? [] : each));
  }
}

function modelOf({ model }: ServerRow): BackupSource["model"] {
  return (["clustered", "relay"] as const).find((known) => known === model) ?? "standalone";
}

/** Whether another member may succeed where this one failed. */
function isOfMember(error: unknown): boolean {
  return error instanceof OvsdbError || (error instanceof BackupError && error.code === "NO_SOURCE");
}

type Read = Omit<Taken, "source">;
type ReadOptions = FromServerOptions & {
  readonly inBatches: boolean;
  /** Called when a batched snapshot has fixed its moment, before it reads any row. */
  readonly onBatches?: (() => void) | undefined;
};

/** Reads a snapshot from one member. */
export async function takeFromSession(
  session: RowSession,
  candidate: Candidate,
  database: string,
  partial: string,
  options: ReadOptions,
): Promise<Read> {
  await awaitIndex(session, database, candidate.leastIndex, options);
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    const read = await readOnce(session, candidate.member, database, partial, options);
    if (read !== undefined) return read;
    await rm(partial, { force: true });
  }
  throw new BackupError(
    "INCONSISTENT",
    `${session.remote}: the schema of ${database} changed ${ATTEMPTS} times during the backup`,
    { remedy: "take the backup again when the conversion is finished" },
  );
}

/** Returns undefined if the schema changed meanwhile. */
async function readOnce(
  session: RowSession,
  { term, electionTimerMs }: MemberAnswer,
  database: string,
  partial: string,
  options: ReadOptions,
): Promise<Read | undefined> {
  const schemaJson = stringifyJson(await session.session.call("get_schema", [database]));
  const schema = parseSchema(JSON.parse(schemaJson) as Json);
  const before = await session.serverRow(database);
  const rows = new Map([...schema.tables.keys()].map((table) => [table, 0]));
  let total = 0;
  let keyRows = 0;
  let nbCfg: number | undefined;
  let globalRow: string | undefined;
  const globalTable = globalTableOf(schema.tables.keys());
  const writer = new StandaloneWriter(partial, schemaJson, options);
  try {
    const createdAt = new Date();
    const write: OnRowText = (table, uuid, json) => {
      rows.set(table, (rows.get(table) ?? 0) + 1);
      if (table === "NB_Global" || table === "SB_Global")
        nbCfg = Number((JSON.parse(json) as { nb_cfg?: number }).nb_cfg ?? 0);
      if (table === globalTable) globalRow = uuid;
      if (isKeyRow(table, json)) keyRows++;
      writer.row(table, uuid, json);
      if (++total % 1_000 === 0) options.onRows?.(total, writer.contentBytes);
    };
    const columns = persistentColumns(schema);
    const batched = options.inBatches ? await BatchedSnapshot.start(session, schema, columns) : undefined;
    if (batched !== undefined) options.onBatches?.();
    const { lastTransaction } =
      batched === undefined
        ? await session.snapshotTexts(database, columns, write)
        : await batched.readAll((table, uuid, row) => write(table, uuid, stringifyJson(row)));
    const after = await session.serverRow(database);
    if (after.cid !== before.cid || after.sid !== before.sid)
      throw new BackupError("NO_SOURCE", "the server's database was replaced during the backup");
    const isSame = stringifyJson(await session.session.call("get_schema", [database])) === schemaJson;
    if (!isSame) return undefined;
    const written = await writer.finish(createdAt.getTime(), `backup of ${database} by ovnha`);
    options.onRows?.(total, written.contentBytes);
    const { cid, sid, index: indexMax } = after;
    return {
      ...written,
      createdAt,
      database,
      schema: { version: schema.version, cksum: schema.cksum },
      ...(cid === undefined
        ? {}
        : { cluster: { cid, sid, index: before.index, indexMax, term, lastTransaction, electionTimerMs } }),
      rows: Object.fromEntries(rows),
      keyRows,
      nbCfg,
      globalRow,
    };
  } finally {
    writer.close();
  }
}

/** Waits until the member has applied what any member had applied when they were asked. */
async function awaitIndex(
  session: RowSession,
  database: string,
  least: number | undefined,
  { catchUpMs, signal }: FromServerOptions,
): Promise<void> {
  if (least === undefined) return;
  const endMs = performance.now() + catchUpMs;
  for (;;) {
    const row = await session.serverRow(database);
    if (!row.connected) throw new BackupError("NO_SOURCE", "the server was disconnected from its cluster");
    const index = row.index ?? 0;
    if (index >= least) return;
    if (performance.now() > endMs)
      throw new BackupError(
        "NO_SOURCE",
        `the server is lagging at log index ${index}, and did not catch up to ${least} within ${formatDuration(catchUpMs)}`,
      );
    await delay(POLL_MS, undefined, { signal });
  }
}
