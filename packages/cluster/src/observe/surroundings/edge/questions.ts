/** Questions to the members besides those of an observation. Members that are down cost no time. */
import { type DatabaseSchema, type Json, parseSchema } from "@ovnha/client/core";
import { localRunner } from "@ovnha/runner";
import { z } from "zod";
import { accessesOf, tlsOf } from "../../../reach/edge/access.ts";
import type { Site } from "../../../site/site.ts";
import { type Target, targetsOf } from "../../../site/targets.ts";
import { type AskOptions, askTransaction } from "../../edge/ask.ts";
import { roleOf } from "../../standalone.ts";
import { type Answer, type MemberObservation, type Observation, serverRowOf } from "../../types.ts";

export type Reach = AskOptions & {
  readonly site: Site;
  /** By schema name. */
  readonly targets: ReadonlyMap<string, readonly Target[]>;
  readonly signal: AbortSignal;
};

/** Returns the ways to these databases of a site. Default: all. */
export function reachOf(site: Site, signal: AbortSignal, databases?: readonly string[]): Reach {
  const targets = targetsOf(accessesOf(site), databases);
  return { site, targets, tls: tlsOf(site), signal, timeoutMs: 5_000 };
}

const results = z.array(
  z.union([
    z.object({ rows: z.array(z.unknown()) }),
    z.object({ error: z.string(), details: z.string().optional() }),
    z.null(),
  ]),
);

/** Questions that are under way. It takes the observation that was made at the same time, and returns their result. */
export type Asked<T> = (observation: Observation) => Promise<T>;

export type Select = { readonly table: string; readonly columns?: string[]; readonly where?: Json[] };

/** The rows of each select. Undefined for one that the schema is too old for, and for all after it. */
export type Tables = readonly (unknown[] | undefined)[];

/**
 * Selects rows in one transaction. It prefers a current follower, to spare the leader. Undefined: no member is connected to
 * its cluster, which the findings report.
 *
 * `before`: an observation that has just ended. Without it, all members are asked at once, so that the questions share the
 * commands of the observation that begins now, and need no logins of their own.
 */
export function askRows(
  reach: Reach,
  database: string,
  selects: readonly Select[],
  before: Observation | undefined,
): Asked<Tables | undefined> {
  const targets = reach.targets.get(database) ?? [];
  const params: Json[] = [database, ...selects.map((select) => ({ op: "select", where: [], ...select }))];
  const ask = (target: Target): Promise<Answer<Json>> => askTransaction(target, params, (json) => json, reach);
  const early = before === undefined ? targets.map((target) => ask(target).catch(() => undefined)) : [];
  return async (observation) => {
    const target = newestOf(reach, observation, database)?.target;
    if (target === undefined) return undefined;
    const first = await early[targets.indexOf(target)];
    const answer = first?.ok === true ? first : await ask(target);
    if (!answer.ok) throw new Error(answer.error.message);
    return results.parse(answer.value).map((result) => {
      if (result !== null && "rows" in result) return result.rows;
      if (result === null || result.error === "syntax error") return undefined;
      throw new Error(`${target.member} rejected a query on ${database}: ${result.details ?? result.error}`);
    });
  };
}

/** Returns the results of a transaction that changes nothing. @throws if the server does not answer */
export async function query(reach: Reach, target: Target, params: Json[]): Promise<Json> {
  const answer = await askTransaction(target, params, (json) => json, reach);
  if (!answer.ok) throw new Error(answer.error.message);
  return answer.value;
}

const schemaReply = z.tuple([z.object({ rows: z.tuple([z.object({ schema: z.string() })]) })]);

/** Returns the schema that a server has for the target's database. */
export async function askSchema(reach: Reach, target: Target): Promise<DatabaseSchema> {
  const select = { op: "select", table: "Database", where: [["name", "==", target.database]], columns: ["schema"] };
  const [{ rows }] = schemaReply.parse(await query(reach, target, ["_Server", select]));
  return parseSchema(JSON.parse(rows[0].schema));
}

/** Returns the lines that a script has printed after `KEY `. */
export type Lines = (key: string) => string[];

export function linesIn(stdout: string): Lines {
  const lines = stdout.split("\n");
  return (key) => lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1));
}

/** Runs a script of sh that only reads, where the server of a target runs. It has no lines if it cannot run there. */
export async function askScript(
  { signal, timeoutMs }: Pick<Reach, "signal" | "timeoutMs">,
  { runner = localRunner() }: Pick<Target, "runner">,
  script: string,
  args: readonly string[],
): Promise<Lines> {
  const options = { timeoutMs: 2 * timeoutMs, signal, readsOnly: true };
  const result = await runner.run("sh", ["-c", script, "ovnha", ...args], options).catch(() => undefined);
  return linesIn(result?.stdout ?? "");
}

/** Returns the connected member with the newest data, and whether it has answered this machine directly. */
export function newestOf(
  reach: Reach,
  observation: Observation,
  database: string,
): { readonly target: Target; readonly isFromHere: boolean } | undefined {
  const members = observation.databases.find((each) => each.database === database)?.members ?? [];
  const connected = members.filter((member) => serverRowOf(member)?.connected === true);
  // A follower that was cut off still reports that it is connected, for a while; its index shows that it is behind.
  const [newest] = connected.toSorted((first, second) => rankOf(second) - rankOf(first));
  const target = reach.targets.get(database)?.find(({ member }) => member === newest?.member);
  if (target === undefined) return undefined;
  // A pod that cannot be entered may have answered at its address.
  const isFromHere = newest?.server?.via === target.remotes.join(",");
  return { target, isFromHere };
}

function rankOf(member: MemberObservation): number {
  // A standby or a relay that is cut off keeps serving old rows.
  const role = roleOf(member);
  if (role === "standby" || role === "relay") return -1;
  const { index = 0, leader = false } = serverRowOf(member) ?? {};
  return index - (leader ? 0.5 : 0);
}
