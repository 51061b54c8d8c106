/** Whether the conditions of a plan hold that are asked at hosts and servers. The watcher judges the others. */
import { digestFile } from "@ovnha/backup/internal";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { plural } from "@ovnha/client/util/plural";
import { hasQuorum, isWorking, type ServerFacts, servesAsPlanned } from "../../plan/server.ts";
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
  return (await refusalOf(check, context))?.reason;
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
      return exitCode === 0 ? undefined : `${check.at}: cannot run commands (exit code ${exitCode})`;
    }
    case "space": {
      const free = await context.host(check.at).freeBytes(check.path);
      return free >= check.bytes
        ? undefined
        : `${check.at}: not enough disk space in ${check.path} (${formatBytes(free, Math.floor)} free, ${formatBytes(check.bytes)} needed)`;
    }
    case "writable":
      return (await context.host(check.at).isWritable(check.path))
        ? undefined
        : `${check.at}: ${check.path} is not writable`;
    case "no rows": {
      const host = context.host(check.at);
      const file = await host.find(check.path);
      if (file === undefined) return undefined;
      const counted = await countRows(host, check.path, file.sizeBytes);
      if (counted === undefined)
        return `this machine does not have enough disk space to copy ${check.path} from ${check.at}`;
      const rows = clientRows(check.database, counted.rows);
      if (rows <= (check.atMost ?? 0)) return undefined;
      throw new OutdatedPlanError(
        "REFUSED",
        `${check.at}: ${check.path} now has ${plural(rows, "row")}, more than when the operation was planned`,
      );
    }
    case "copied": {
      const now = await context.host(check.at).hash(check.path);
      const isSame = now === undefined || now === (await digestFile(check.copy, context.signal)).sha256;
      return isSame ? undefined : `${check.at}: a server has written to ${check.path} since ovnha copied it`;
    }
    case "placed":
      return (await context.host(check.at).find(check.path)) === undefined
        ? `${check.at}: ${check.path} is missing, and a server that starts without it may bootstrap an empty cluster`
        : undefined;
    case "unlocked": {
      const lock = await context.host(check.at).lock(check.path);
      if (lock === "free") return undefined;
      return lock === "held"
        ? `${check.at}: a server has ${check.path} open, and must be stopped`
        : `${check.at}: cannot determine whether a server has ${check.path} open`;
    }
    case "lost":
      return judgeLost(check, context);
    case "silent":
      return (await answers(check.server, context))
        ? `the ${check.server.databaseName} server on ${check.server.member} is still running`
        : undefined;
    case "connected":
      return judgeConnected(check.server, await ask(check.server, context), check.cid);
    case "majority": {
      const found = await Promise.all(check.servers.map((server) => ask(server, context).catch(() => undefined)));
      const connected = found.filter((facts) => isWorking(facts) && facts.cid === check.cid);
      return hasQuorum(connected, found.length)
        ? undefined
        : `${check.servers[0]?.databaseName} has no quorum (${connected.length} of ${plural(found.length, "member")} connected)`;
    }
    case "together":
      return lookTogether(check.servers, check.cid, context, true);
    case "forgotten": {
      const listed = await configuredServers(context.tools(check.server.member), check.server);
      if (listed.length === 0) return `${check.server.member} lists no servers in its Raft configuration`;
      const still = listed.find(({ shortId }) => check.sid.startsWith(shortId));
      return still === undefined
        ? undefined
        : `${check.server.member} still has server ID ${check.sid} (${still.address}) in its Raft configuration`;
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
  const connected = servers.filter((server, index) => {
    const facts = found[index];
    return servesAsPlanned(server, facts) && isOurs(facts);
  });
  if (!hasQuorum(connected, servers.length)) return undefined;
  const [first] = servers;
  const what = servers.length === 1 ? `${first?.member} is` : `${connected.length} of ${servers.length} members are`;
  return `${first?.databaseName} is working (${what} connected), so continuing would lose any writes made since the operation was planned`;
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
  const who = `${server.databaseName} on ${server.member}`;
  if (facts === undefined) return `${who} is not available at ${server.remotes[0]}`;
  if (facts.model === "standalone" && server.isStandalone === true) return undefined;
  if (facts.model !== "clustered") return `${who} is ${facts.model}, not clustered`;
  if (!facts.connected) return `${who} is not connected to its cluster`;
  if (cid !== undefined && facts.cid !== cid) return `${who} has cluster ID ${facts.cid ?? "(none)"}, expected ${cid}`;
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
  if (cids.size > 1) return `the members belong to ${cids.size} different clusters: ${[...cids].join(", ")}`;
  if (new Set(first.map((facts) => facts?.sid)).size < servers.length) return "two members have the same server ID";
  const leaders = servers.filter((_server, index) => first[index]?.leader === true);
  if (leaders.length === 0 && hasLeader) return "the cluster has no leader";
  if (leaders.length > 1) return `${leaders.map(({ member }) => member).join(" and ")} each claim to be the leader`;
  // What the leader had applied before the others are asked again, they have to reach; clients may go on writing.
  const index = Math.max(...first.map((facts) => facts?.index ?? 0));
  for (const server of servers) {
    const facts = await ask(server, context);
    if ((facts?.index ?? 0) < index)
      return `${server.member} has not caught up (log index ${facts?.index ?? 0} of ${index})`;
  }
  return undefined;
}
