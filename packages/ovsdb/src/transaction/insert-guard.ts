/**
 * Gives inserted rows UUIDs that the client chooses. That costs nothing, and serves two purposes. The client knows the UUIDs
 * although a reply is lost. And the transaction fails with "duplicate uuid" if ovsdb-server runs it a second time, which the
 * server does when the cluster has not answered in time.
 */
import type { OvsdbError } from "../error/index.ts";
import type { Json, JsonObject } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";

/** Inserted rows that are looked for afterwards. */
export const ASKED_ROWS_MAX = 100;

export type InsertGuard = {
  readonly rows: readonly { readonly table: string; readonly uuid: string }[];
  /** The caller chose all the uuids, so "duplicate uuid" can concern rows that existed before. */
  readonly chosen: boolean;
  /** The server may have deleted all these rows in the commit itself, so their absence proves nothing. */
  readonly mayVanish: boolean;
};

/**
 * Gives every insert a uuid of its own; undefined if there is no insert. `sure` has the ids of the inserts whose rows exist
 * after the commit; without it, all do.
 */
export function guardInserts(
  operations: LaidOperation[],
  randomUuid: () => string,
  sure?: ReadonlySet<number>,
): InsertGuard | undefined {
  const mayVanish = sure?.size === 0;
  const own: { table: string; uuid: string }[] = [];
  const chosen: { table: string; uuid: string }[] = [];
  for (let position = 0; position < operations.length; position++) {
    const { id, role, op, table, json, expectation } = operations[position] as LaidOperation;
    if (op !== "insert" || table === undefined) continue;
    const isWitness = mayVanish || sure === undefined || sure.has(id);
    if (typeof json["uuid"] === "string") {
      if (isWitness) chosen.push({ table, uuid: json["uuid"] });
      continue;
    }
    const uuid = randomUuid();
    // All members of an insert (RFC 7047 §5.2.1), by name: V8 is slow to add a member to a copy. An undefined one is not sent.
    const guarded = { uuid, op, table, "uuid-name": json["uuid-name"], row: json["row"] } as JsonObject;
    operations[position] = { id, role, op, table, json: guarded, expectation };
    if (isWitness) own.push({ table, uuid });
  }
  // All rows are committed together, so a few represent all.
  const rows = (own.length > 0 ? own : chosen).slice(0, ASKED_ROWS_MAX);
  return rows.length === 0 ? undefined : { rows, chosen: own.length === 0, mayVanish };
}

/**
 * Twice the shortest election timer that a cluster can have: nothing is run again before that (ovsdb-server's raft.c).
 * Servers before 2.13.8, 2.14.6, 2.15.5, 2.16.4 and 2.17.2 run a request again as soon as they lose the leadership.
 */
const RERUN_MS_MIN = 200;

/**
 * Whether a `wait` with timeout 0 was refused so soon that no earlier run of the request can be under way: the refusal
 * names the milliseconds since the request came, and no milliseconds in other words (ovsdb's execution.c).
 */
export function isFirstRun(details: string | undefined): boolean {
  if (details === '"where" clause test failed') return true;
  const elapsedMs = /timed out after (\d+) ms/.exec(details ?? "")?.[1];
  return elapsedMs !== undefined && Number(elapsedMs) < RERUN_MS_MIN;
}

/**
 * Returns the `wait` operations that go first in a plain write: "the first of these rows does not exist yet". They are not
 * needed if an insert with a new uuid is the first operation. Otherwise a second run could fail on what the first run has
 * changed, and hide that it was committed; and "duplicate uuid" does not tell a second run from a row that the caller's uuid
 * belonged to before.
 */
export function insertWaits(guard: InsertGuard, operations: readonly LaidOperation[]): LaidOperation[] {
  const first = operations.find(({ op }) => op !== "comment");
  if (!guard.chosen && !guard.mayVanish && first?.op === "insert" && first.json["uuid"] === guard.rows[0]?.uuid)
    return [];
  return (guard.mayVanish ? guard.rows : guard.rows.slice(0, 1)).map(({ table, uuid }, position) => {
    const json = { op: "wait", table, timeout: 0, where: rowWith(uuid), columns: ["_uuid"], until: "==", rows: [] };
    return { id: -1 - position, role: "guard", op: "wait", table, json, expectation: undefined };
  });
}

/**
 * What the refusal of a guarded transaction means. "own": its guard held, so the error is the transaction's own. "taken": a
 * uuid that the caller chose was in use before the first run. "unknown": an earlier run may have inserted that row.
 */
export function judgeRefusal(
  guard: InsertGuard,
  error: OvsdbError,
  failed: LaidOperation | undefined,
): "own" | "committed before" | "taken" | "unknown" {
  const isGuard = failed?.role === "guard";
  if (!guard.chosen) {
    const uuid = failed?.json["uuid"];
    const isOurs = error.code === "DUPLICATE_UUID" && guard.rows.some((row) => row.uuid === uuid);
    return isGuard || isOurs ? "committed before" : "own";
  }
  if (!isGuard) return "own";
  return isFirstRun(error.details) ? "taken" : "unknown";
}

/** Whether a server refuses the `uuid` member of an insert, as those before 2.13 do. */
export function refusesUuid({ chosen }: InsertGuard, error: OvsdbError): boolean {
  return !chosen && error.code === "SYNTAX" && /\buuid\b/.test(`${error.details} ${error.message}`);
}

/** Returns a `select` for each guarded row. */
export function selectRows({ rows }: InsertGuard): JsonObject[] {
  return rows.map(({ table, uuid }) => ({ op: "select", table, where: rowWith(uuid), columns: ["_uuid"] }));
}

function rowWith(uuid: string): Json[] {
  return [["_uuid", "==", ["uuid", uuid]]];
}
