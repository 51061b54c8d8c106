/** Asks the standalone servers of one database which of them is active, and whether the others have its rows. */
import { setTimeout as delay } from "node:timers/promises";
import type { Json } from "@ovnha/client";
import type { Target } from "../../site/targets.ts";
import {
  differences,
  firstUuid,
  hasNoCluster,
  type Marks,
  marksQuestion,
  processQuestion,
  readMarks,
  readWriteAnswer,
  roleOf,
  writeQuestion,
} from "../standalone.ts";
import { readSyncState } from "../../control/answers.ts";
import { type MemberObservation, type StandaloneFacts, serverRowOf } from "../types.ts";
import { type AskOptions, askTransaction, controlOf, timed } from "./ask.ts";

/** A standby that is connected gets a change within this time, in ms. */
const REPLICATION_MS = 300;

type Reading = { readonly origin: string | undefined; readonly marks: Marks | undefined };
type Server = { readonly target: Target; readonly seen: MemberObservation };

/**
 * Returns the facts by member. Members of a cluster and relays are asked nothing. Rows are compared only if `compares` is set,
 * because that reads the uuid of every port.
 */
export async function askStandalone(
  all: readonly Server[],
  options: AskOptions,
  compares: boolean,
): Promise<Map<string, StandaloneFacts>> {
  const asked = all.filter(({ seen }) => {
    const row = serverRowOf(seen);
    return row === undefined ? hasNoCluster(seen) && seen.server?.ok !== true : row.model === "standalone";
  });
  const servers = await Promise.all(
    asked.map(async (server) => {
      const standalone = await askRole(server, options, asked.length > 1);
      return { target: server.target, seen: { ...server.seen, standalone } };
    }),
  );
  const rows = compares && servers.length > 1 ? await compare(servers, options) : [];
  return new Map(servers.map(({ seen }, index) => [seen.member, { ...seen.standalone, ...rows[index] }]));
}

async function transact(
  { target, seen }: Server,
  question: Json[] | undefined,
  options: AskOptions,
): Promise<Json | undefined> {
  if (question === undefined || serverRowOf(seen) === undefined) return undefined;
  const answer = await askTransaction(target, question, (results) => results, options);
  return answer.ok ? answer.value : undefined;
}

async function askRole(server: Server, options: AskOptions, hasOthers: boolean): Promise<StandaloneFacts> {
  const { database } = server.target;
  const control = server.seen.status?.ok === true ? controlOf(server.target, options) : undefined;
  const [written, own, status] = await Promise.all([
    transact(server, writeQuestion(database), options),
    hasOthers ? transact(server, processQuestion(database), options) : undefined,
    control && timed(control.name, () => control.call("ovsdb-server/sync-status")),
  ]);
  const [takesWrites, processId] = [readWriteAnswer(written), firstUuid(own)];
  const sync = status?.ok === true ? readSyncState(status.value, database) : undefined;
  return {
    ...(takesWrites === undefined ? {} : { takesWrites }),
    ...(processId === undefined ? {} : { processId }),
    ...(sync === undefined ? {} : { sync }),
  };
}

/**
 * Two readings are never of the same moment, so a busy pair often differs. A standby is behind only if it differs twice and has
 * not changed in between.
 */
async function compare(servers: readonly Server[], options: AskOptions): Promise<Pick<StandaloneFacts, "rows">[]> {
  const read = (): Promise<Reading[]> =>
    Promise.all(
      servers.map(async (server) => {
        const results = await transact(server, marksQuestion(server.target.database), options);
        const marks = results === undefined ? undefined : readMarks(server.target.database, results);
        return { origin: firstUuid(results), marks };
      }),
    );
  const roles = servers.map(({ seen }) => roleOf(seen));
  const active = roles.indexOf("active");
  const against = (reading: readonly Reading[], index: number): string[] | undefined => {
    const [own, other] = [reading[index]?.marks, reading[active]?.marks];
    return roles[index] === "standby" && own && other ? differences(own, other) : undefined;
  };
  const first = await read();
  const differs = first.some((_, index) => (against(first, index)?.length ?? 0) > 0);
  if (differs) await delay(REPLICATION_MS, undefined, { signal: options.signal }).catch(() => {});
  const second = differs ? await read() : first;
  return second.map(({ origin, marks }, index) => {
    const [before, now, earlier] = [against(first, index), against(second, index), first[index]?.marks];
    const hasMoved = marks !== undefined && earlier !== undefined && differences(marks, earlier).length > 0;
    const behind = before && now && (before.length === 0 || hasMoved ? [] : now);
    return { rows: { ...(origin === undefined ? {} : { origin }), ...(behind === undefined ? {} : { behind }) } };
  });
}

/** Adds the facts to the other answers of a member. */
export function withStandalone(seen: MemberObservation, standalone: StandaloneFacts | undefined): MemberObservation {
  return standalone === undefined || roleOf(seen) === undefined ? seen : { ...seen, standalone };
}
