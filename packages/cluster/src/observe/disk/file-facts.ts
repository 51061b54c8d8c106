/** The facts about a database file, from what `@ovnha/dbfile` found in it. */
import type { DbFile, Inspection } from "@ovnha/dbfile";
import { parseRecordHeader } from "@ovnha/dbfile/internal/core";
import type { FileFacts } from "../types.ts";

/** What the content of a file shows. */
export type ContentFacts = Omit<FileFacts, "path" | "sizeBytes" | "modifiedMs">;

/** Returns the facts about a file whose first record can be read. */
export function contentFacts(found: Inspection): ContentFacts {
  const common = { format: found.format, database: found.name, ...damageOf(found) };
  if (found.format === "standalone") return common;
  const { serverId, clusterId, localAddress: address } = found;
  const identity = { ...common, serverId, address, ...(clusterId === undefined ? {} : { clusterId }) };
  if (found.format === "joining") return { ...identity, hasJoined: false };
  const { electionTimerMs, term, lastTerm, commitIndex, members: servers, left: hasLeft } = found;
  const lastIndex = found.logEnd - 1;
  const log = { term, lastTerm, lastIndex, commitIndex, logEntries: found.logEnd - found.logStart };
  const written = found.lastWriteMs === undefined ? {} : { lastWriteMs: found.lastWriteMs };
  return { ...identity, ...log, ...written, electionTimerMs, servers, hasLeft, hasJoined: true };
}

function damageOf(found: Inspection): Pick<FileFacts, "damage" | "isTorn" | "overwritesCommitted"> {
  const { refusal, refusalCode, damage } = found;
  // A server also refuses the intact file of a former member; `hasLeft` and `servers` show that.
  const isFormerMember = refusalCode === "left" || refusalCode === "not-a-member";
  if (refusal !== undefined && !isFormerMember)
    return { damage: refusal, overwritesCommitted: refusalCode === "overwrites-committed" };
  if (damage === undefined) return {};
  return { damage: damage.message, ...(damage.isTorn ? { isTorn: true } : {}) };
}

/** The ids are before or after the rows of the snapshot. */
const EDGE_BYTES = 65_536;

/** Returns what can still be read of a file whose first record is damaged. No hash confirms these ids. */
export function remainsOf({ file }: DbFile, reason: string): ContentFacts {
  const read = (offset: number): Uint8Array => {
    const bytes = new Uint8Array(EDGE_BYTES);
    return bytes.subarray(0, file.readAt(Math.max(0, offset), bytes));
  };
  const head = read(0);
  const header = parseRecordHeader(head);
  if (header?.magic !== "CLUSTER") return { damage: reason };
  const tail = read(Math.min(header.headerBytes + header.bodyBytes, file.sizeBytes) - EDGE_BYTES);
  const text = [head, tail].map((bytes) => new TextDecoder().decode(bytes)).join("\n");
  const serverId = /"server_id":"([\da-f-]{36})"/.exec(text)?.[1];
  const clusterId = /"cluster_id":"([\da-f-]{36})"/.exec(text)?.[1];
  const address = /"local_address":"([^"\\]{1,300})"/.exec(text)?.[1];
  return {
    damage: reason,
    ...(serverId === undefined ? {} : { serverId }),
    ...(clusterId === undefined ? {} : { clusterId }),
    ...(address === undefined ? {} : { address }),
  };
}
