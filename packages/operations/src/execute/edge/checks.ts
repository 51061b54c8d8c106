/** Whether the conditions of a plan hold that are asked at hosts and servers. The watcher judges the others. */
import { digestFile } from "@ovnha/backup";
import { hasQuorum, isWorking, type ServerFacts } from "../../plan/server.ts";
import type { Check, ServerRef } from "../../plan/step.ts";
import { clientRows } from "../../survey/client-rows.ts";
import { countRows } from "../../survey/edge/rows.ts";
import type { Context } from "./context.ts";
import { askServer, configuredServers } from "../../survey/edge/servers.ts";
import { OutdatedPlanError } from "../step-errors.ts";
import { PlanError } from "../../plan/error.ts";

/** Every check that is not judged by observations. */
export type HostCheck = Exclude<Check, { readonly kind: "observed" | "gate" }>;

function ask(server: ServerRef, context: Context): Promise<ServerFacts | undefined> {
  return askServer(context.tools(server.member), server, context.tls);
}

/** Undefined if the condition holds; otherwise the reason, as a sentence. */
export type Verdict = string | undefined;

/** Asks several conditions at the same time. Returns the first that does not hold. */
export async function firstFailure(checks: readonly HostCheck[], context: Context): Promise<Verdict> {
  const verdicts = await Promise.all(checks.map((check) => verify(check, context)));
  return verdicts.find((verdict) => verdict !== undefined);
}

/** Asks several conditions at the same time. @throws PlanError `REFUSED` for the first that does not hold. */
export async function requireAll(checks: readonly HostCheck[], context: Context): Promise<void> {
  const refusals = await Promise.all(checks.map((check) => refusalOf(check, context)));
  const first = refusals.find((refusal) => refusal !== undefined);
  if (first !== undefined) throw first;
}

/** Never rejects because a host or a server fails: that is an answer. Rejects if the caller's signal was raised. */
export async function verify(check: HostCheck, context: Context): Promise<Verdict> {
  return (await refusalOf(check, context))?.message;
}

async function refusalOf(check: HostCheck, context: Context): Promise<PlanError | undefined> {
  try {
    const reason = await look(check, context);
    return reason === undefined ? undefined : new PlanError("REFUSED", reason);
  } catch (error) {
    context.signal?.throwIfAborted();
    return error instanceof OutdatedPlanError ? error : new PlanError("REFUSED", (error as Error).message);
  }
}

async function look(check: HostCheck, context: Context): Promise<Verdict> {
  switch (check.kind) {
    case "reachable": {
      const { exitCode } = await context.host(check.at).run(["true"]);
      return exitCode === 0 ? undefined : `${check.at}: commands do not run: exit code ${exitCode}`;
    }
    case "space": {
      const free = await context.host(check.at).freeBytes(check.path);
      return free >= check.bytes
        ? undefined
        : `${check.at}: ${check.path} has ${free} bytes free, and ${check.bytes} are needed`;
    }
    case "writable":
      return (await context.host(check.at).isWritable(check.path))
        ? undefined
        : `${check.at}: ${check.path} cannot be written`;
    case "no rows": {
      const host = context.host(check.at);
      const file = await host.find(check.path);
      if (file === undefined) return undefined;
      const counted = await countRows(host, check.path, file.sizeBytes);
      if (counted === undefined) return `this machine has no room for a copy of ${check.path} of ${check.at}`;
      const rows = clientRows(check.database, counted.rows);
      if (rows <= (check.atMost ?? 0)) return undefined;
      throw new OutdatedPlanError(
        "REFUSED",
        `${check.at}: ${check.path} now has ${rows} rows that the plan did not know`,
      );
    }
    case "copied": {
      const now = await context.host(check.at).hash(check.path);
      const isSame = now === undefined || now === (await digestFile(check.copy, context.signal)).sha256;
      return isSame ? undefined : `${check.at}: a server has written to ${check.path} since it was fetched`;
    }
    case "placed":
      return (await context.host(check.at).find(check.path)) === undefined
        ? `${check.at}: ${check.path} is gone, and a server without a file may create an empty cluster`
        : undefined;
    case "unlocked": {
      const lock = await context.host(check.at).lock(check.path);
      if (lock === "free") return undefined;
      return lock === "held"
        ? `${check.at}: a server has ${check.path} open, and must be stopped`
        : `${check.at}: whether a server has ${check.path} open cannot be found out`;
    }
    case "lost":
      return judgeLost(check, context);
    case "silent":
      return (await answers(check.server, context))
        ? `a server still answers for ${check.server.databaseName} on ${check.server.member}`
        : undefined;
    case "connected":
      return judgeConnected(check.server, await ask(check.server, context), check.cid);
    case "majority": {
      const found = await Promise.all(check.servers.map((server) => ask(server, context).catch(() => undefined)));
      const connected = found.filter((facts) => isWorking(facts) && facts.cid === check.cid);
      return hasQuorum(connected, found.length)
        ? undefined
        : `${connected.length} of ${found.length} members of ${check.servers[0]?.databaseName} are connected`;
    }
    case "together":
      return lookTogether(check.servers, check.cid, context, true);
    case "forgotten": {
      const listed = await configuredServers(context.tools(check.server.member), check.server);
      if (listed.length === 0) return `${check.server.member} lists no servers`;
      const still = listed.find(({ shortId }) => check.sid.startsWith(shortId));
      return still === undefined
        ? undefined
        : `${check.server.member} still lists server ${check.sid} at ${still.address}`;
    }
    default:
      return check satisfies never;
  }
}

/** A restore can be resumed long after its plan was made. The cluster may work again by then, and have new rows. */
async function judgeLost(
  { servers, cid, acceptedUntilMs }: Extract<Check, { readonly kind: "lost" }>,
  context: Context,
): Promise<Verdict> {
  if (acceptedUntilMs !== undefined && Date.now() < acceptedUntilMs) return undefined;
  const found = await Promise.all(servers.map((server) => ask(server, context).catch(() => undefined)));
  context.signal?.throwIfAborted();
  const isOurs = (facts: ServerFacts): boolean => cid === undefined || facts.cid === cid;
  const connected = found.filter(isWorking).filter(isOurs);
  if (!hasQuorum(connected, servers.length)) return undefined;
  const [first] = servers;
  const what = servers.length === 1 ? `${first?.member} is` : `${connected.length} of ${servers.length} members are`;
  return `${first?.databaseName} works: ${what} connected, and what was written since this plan was made would be lost`;
}

async function answers(server: ServerRef, context: Context): Promise<boolean> {
  try {
    return (await ask(server, context)) !== undefined;
  } catch {
    context.signal?.throwIfAborted();
    return false;
  }
}

function judgeConnected(server: ServerRef, facts: ServerFacts | undefined, cid: string | undefined): Verdict {
  const who = `${server.member}'s ${server.databaseName}`;
  if (facts === undefined) return `${who} is not served at ${server.remotes[0]}`;
  if (facts.model !== "clustered") return `${who} is ${facts.model}, not clustered`;
  if (!facts.connected) return `${who} is not connected to its cluster`;
  if (cid !== undefined && facts.cid !== cid) return `${who} is of cluster ${facts.cid ?? "(none)"}, not of ${cid}`;
  return undefined;
}

/** Whether the servers are connected to one cluster, and have caught up. `hasLeader`: its leader must be among them. */
export async function lookTogether(
  servers: readonly ServerRef[],
  cid: string | undefined,
  context: Context,
  hasLeader: boolean,
): Promise<Verdict> {
  const first = await Promise.all(servers.map((server) => ask(server, context)));
  for (const [index, server] of servers.entries()) {
    const verdict = judgeConnected(server, first[index], cid);
    if (verdict !== undefined) return verdict;
  }
  const cids = new Set(first.map((facts) => facts?.cid));
  if (cids.size > 1) return `the members are of ${cids.size} clusters: ${[...cids].join(", ")}`;
  if (new Set(first.map((facts) => facts?.sid)).size < servers.length) return "two members have the same server id";
  const leaders = servers.filter((_server, index) => first[index]?.leader === true);
  if (leaders.length === 0 && hasLeader) return "no member leads";
  if (leaders.length > 1) return `${leaders.map(({ member }) => member).join(" and ")} both say that they lead`;
  // What the leader had applied before the others are asked again, they have to reach; clients may go on writing.
  const index = Math.max(...first.map((facts) => facts?.index ?? 0));
  for (const server of servers) {
    const facts = await ask(server, context);
    if ((facts?.index ?? 0) < index)
      return `${server.member} has applied index ${facts?.index ?? 0}, and another ${index}`;
  }
  return undefined;
}
