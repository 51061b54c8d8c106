/**
 * Makes a new cluster elect its first leader without waiting for the election timer, also after a split vote. If the messages
 * do not arrive, the timer elects a leader. See packages/operations/DESIGN.md#the-first-election.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Plan } from "../../plan/plan.ts";
import { hasQuorum } from "../../plan/server.ts";
import type { Check, ServerRef, Step } from "../../plan/step.ts";
import { askServer, askStatus } from "../../survey/edge/servers.ts";
import { type ElectionMessage, type ElectionState, nextElectionMessages, type Voter } from "../election-messages.ts";
import { proveLoaded, sourceRows } from "../proof/edge/rows.ts";
import { MissingRowsError } from "../step-errors.ts";
import type { Context } from "./context.ts";
import { canSendTo, type RaftNotification, type RaftPort, sendToRaftPort } from "./raft-port.ts";

/** How long an election may take before the next message is sent, in ms. */
const ELECTION_MS = 1_000;
/** Enough for three split votes. After that, the election timers run undisturbed. */
const MESSAGES_PER_MEMBER_MAX = 6;

type RowsCheck = (running: readonly ServerRef[]) => Promise<void>;
type NewMember = RaftPort & { readonly sid: string; readonly cid: string };

/** Returns a function to call while the step waits for the leaders of new clusters. For other steps it does nothing. */
export function firstElections(
  plan: Pick<Plan, "steps">,
  step: Pick<Step, "after">,
  context: Context,
): () => Promise<unknown> {
  const calls = step.after
    .filter((check) => check.kind === "majority")
    .map((check) => electionAmong(newMembers(plan, check), rowsCheck(plan, check.servers, context), context));
  return () => Promise.all(calls.map((call) => call()));
}

/**
 * Returns a function that throws MissingRowsError if a server has not loaded its rows. ovn-northd and the chassis connect only to a
 * cluster with a leader, so finding that out before the election keeps them from ever reading the empty database.
 */
function rowsCheck({ steps }: Pick<Plan, "steps">, servers: readonly ServerRef[], context: Context): RowsCheck {
  const proof = steps
    .flatMap((step) => step.do)
    .flatMap((action) => (action.kind === "prove" && action.proof.type === "rows" ? [action.proof] : []))
    .find(({ server }) => server.databaseName === servers[0]?.databaseName);
  return async (running) => {
    if (proof === undefined) return;
    await proveLoaded(servers, sourceRows(proof.counted, context), context, running).catch((error: unknown) => {
      if (error instanceof MissingRowsError) throw error;
    });
  };
}

/**
 * Calls `elect` once a second until the start commands end. Northbound is loaded long before Southbound, and `ovn-ctl` does not
 * return until its server has a leader. If `elect` finds servers without rows, `stopEmpty` is called before the election timer can
 * give them one, and that error is thrown once the commands have ended.
 */
export async function electWhile<T>(
  starting: Promise<T>,
  elect: () => Promise<unknown>,
  stopEmpty?: (servers: readonly ServerRef[]) => Promise<unknown>,
): Promise<T> {
  const ended = new AbortController();
  const repeat = async (): Promise<void> => {
    while (await pause(ELECTION_MS, true, { signal: ended.signal }).catch(() => false)) await elect();
  };
  let missingRows: MissingRowsError | undefined;
  const watching = repeat().catch(async (error: unknown) => {
    if (!(error instanceof MissingRowsError)) return;
    missingRows = error;
    await stopEmpty?.(error.empty);
  });
  await Promise.allSettled([starting.finally(() => ended.abort()), watching]);
  if (missingRows !== undefined) throw missingRows;
  return await starting;
}

/** Returns all members of the cluster if the plan creates it, and otherwise none. */
function newMembers(
  { steps }: Pick<Plan, "steps">,
  { servers, cid }: Extract<Check, { readonly kind: "majority" }>,
): NewMember[] {
  const files = steps
    .flatMap((step) => step.do)
    .filter((action) => action.kind === "create-cluster")
    .filter((action) => action.cid === cid && action.finished !== undefined);
  const members = files.flatMap(({ member, sid, cid, address }) => {
    const server = servers.find((one) => one.member === member);
    return server === undefined ? [] : [{ server, sid, cid, address }];
  });
  return members.length === files.length ? members : [];
}

function electionAmong(members: readonly NewMember[], checkRows: RowsCheck, context: Context): () => Promise<void> {
  const reachable = new Set(members.filter(({ address }) => canSendTo(address, context)));
  const sent: ElectionMessage[] = [];
  let nextMs = 0;
  return async () => {
    if (reachable.size === 0 || sent.length >= MESSAGES_PER_MEMBER_MAX * members.length) return;
    if (performance.now() < nextMs) return;
    const messages = nextElectionMessages(await leaderlessVoters(members, reachable, checkRows, context), sent);
    sent.push(...messages);
    const sending = members.map(async (member) => {
      const message = messages.find(({ to }) => to === member.sid);
      if (message === undefined) return;
      if (!(await sendToRaftPort(member, encode(message, member.cid), context))) reachable.delete(member);
      else if (message.kind === "transfer") nextMs = performance.now() + ELECTION_MS;
    });
    await Promise.all(sending);
  };
}

/** Returns the state of every member if a majority runs and has no leader, and otherwise nothing. */
async function leaderlessVoters(
  members: readonly NewMember[],
  reachable: ReadonlySet<NewMember>,
  checkRows: RowsCheck,
  context: Context,
): Promise<Voter[]> {
  const facts = await Promise.all(
    members.map(({ server }) => askServer(context.tools(server.member), server, context.tls).catch(() => undefined)),
  );
  const running = members.filter(({ sid, cid }, at) => facts[at]?.cid === cid && facts[at].sid === sid);
  const hasLeader = members.some(({ cid }, at) => facts[at]?.cid === cid && facts[at].connected);
  if (hasLeader || !hasQuorum(running, members.length)) return [];
  const voters = Promise.all(
    members.map(async (member) => ({
      sid: member.sid,
      isReachable: running.includes(member) && reachable.has(member),
      state: running.includes(member) ? await electionState(member, members.length, context) : undefined,
    })),
  );
  await checkRows(running.map(({ server }) => server));
  return await voters;
}

async function electionState(
  { server, sid }: NewMember,
  clusterSize: number,
  context: Context,
): Promise<ElectionState | undefined> {
  const status = await askStatus(context.tools(server.member), server).catch(() => undefined);
  // A plan can be resumed long after the start. If the membership has changed since, its votes cannot be counted.
  if (status?.serverId?.uuid !== sid || status.servers?.length !== clusterSize) return undefined;
  const { term, role, vote } = status;
  if (term === undefined || role === undefined || vote === undefined) return undefined;
  const votedFor = vote === "self" ? sid : vote;
  return { term, isFollower: role === "follower", vote: vote === "unknown" ? undefined : votedFor };
}

function encode({ kind, to, term }: ElectionMessage, cluster: string): RaftNotification {
  const from = randomUUID();
  const common = { cluster, to, from, term, comment: "ovnha: first election" };
  // A server adopts the term of a vote reply, and ignores the vote itself if the sender is not a member.
  return kind === "transfer"
    ? { method: "become_leader", params: [common] }
    : { method: "vote_reply", params: [{ ...common, vote: from }] };
}
