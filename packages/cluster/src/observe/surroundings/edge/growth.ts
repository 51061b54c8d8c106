/** Reads what makes a database grow: the sizes of its tables, and the rows that keep changing. */
import type { Json } from "@ovnha/client";
import { z } from "zod";
import type { Target } from "../../../site/targets.ts";
import { askLog, askTransaction } from "../../edge/ask.ts";
import { countRows, isSafeToCount } from "../../edge/count-rows.ts";
import type { RowCounts } from "../../tables.ts";
import { diskOf, type MemberObservation, type Observation } from "../../types.ts";
import { findRewrittenRows, REPORTED_ROWS_MAX, type RewrittenRow } from "../rewrites.ts";
import { askSchema, newestOf, type Reach } from "./questions.ts";

/** A smaller database has no table that is large enough to report. */
const CELLS_MIN = 30_000;
/** The end of a file with this size holds several hundred small transactions. */
const TAIL_BYTES = 256 * 1024;

/** The column by which people know a row, where it is not `name`. */
const NAME_COLUMNS: ReadonlyMap<string, string> = new Map([
  ["Port_Binding", "logical_port"],
  ["Encap", "chassis_name"],
  ["MAC_Binding", "ip"],
  ["FDB", "mac"],
]);

const nameReply = z.tuple([z.object({ rows: z.tuple([z.record(z.string(), z.string().min(1))]) })]);

/** Returns the rows of each table, by database. It leaves out small databases, and servers that cannot count them safely. */
export async function readTableSizes(reach: Reach, observation: Observation): Promise<Record<string, RowCounts>> {
  const sizes: Record<string, RowCounts> = {};
  for (const target of newestServers(reach, observation)) {
    const member = memberOf(observation, target);
    if (member === undefined || !isSafeToCount(member)) continue;
    const { memory } = member;
    if (memory?.ok === true && (memory.value["cells"] ?? 0) < CELLS_MIN) continue;
    const { tables } = await askSchema(reach, target);
    const answer = await countRows(target, [...tables.keys()], reach);
    if (!answer.ok) throw new Error(answer.error.message);
    if (answer.value !== undefined) sizes[target.database] = answer.value;
  }
  return sizes;
}

/** Returns the rewritten rows of each database whose file has changed between the observations. A server is asked only for their names. */
export async function readRewrittenRows(reach: Reach, first: Observation, last: Observation): Promise<RewrittenRow[]> {
  const found = newestServers(reach, last).map(async (target) => {
    const [before, now] = [first, last].map((observation) => {
      const member = memberOf(observation, target);
      return member && diskOf(member)?.file;
    });
    if (before === undefined || now?.modifiedMs === undefined || before.sizeBytes === now.sizeBytes) return [];
    const tail = await askLog({ ...target, runner: target.host?.runner, logFile: now.path }, TAIL_BYTES, reach);
    const rows = findRewrittenRows(target.database, tail ?? "", now.modifiedMs);
    return Promise.all(rows.map((row, index) => (index < REPORTED_ROWS_MAX ? withName(reach, target, row) : row)));
  });
  return (await Promise.all(found)).flat();
}

/** Adds the row's name. In a table without names, the select fails and the row stays unnamed. */
async function withName(reach: Reach, target: Target, row: RewrittenRow): Promise<RewrittenRow> {
  const column = NAME_COLUMNS.get(row.table) ?? "name";
  const where: Json[] = [["_uuid", "==", ["uuid", row.uuid]]];
  const select = { op: "select", table: row.table, where, columns: [column] };
  const answer = await askTransaction(target, [target.database, select], (json) => nameReply.safeParse(json), reach);
  return answer.ok ? { ...row, name: answer.value.data?.[0].rows[0][column] } : row;
}

function newestServers(reach: Reach, observation: Observation): Target[] {
  return observation.databases.flatMap(({ database }) => newestOf(reach, observation, database)?.target ?? []);
}

function memberOf({ databases }: Observation, { database, member }: Target): MemberObservation | undefined {
  return databases.find((each) => each.database === database)?.members.find((each) => each.member === member);
}
