/**
 * Spares a new cluster the wait for its election timer. Its servers wait that long for a leader, and the plan knows that there
 * has never been one. So one of them receives the message with which a leader hands over, and holds an election at once.
 *
 * The message has the term of the new files. A server that has seen any election ignores it, so it cannot depose a leader. If it
 * does not arrive, the timer elects one.
 */
import { randomUUID } from "node:crypto";
import type { Plan } from "../../plan/plan.ts";
import { hasQuorum } from "../../plan/server.ts";
import type { Check, ServerRef, Step } from "../../plan/step.ts";
import { askServer } from "../../survey/edge/servers.ts";
import type { Context } from "./context.ts";

const FIRST_TERM = 1;
/** How long an election may take before the next member is asked, in ms. */
const ELECTION_MS = 1_000;
const SEND_MS = 5_000;
/** It runs beside the server, because the Raft port is often closed to other machines. POSIX sh cannot open a socket. */
const SEND = 'printf %s "$1" > "/dev/tcp/$2/$3"';

type Candidate = { readonly server: ServerRef; readonly sid: string; readonly host: string; readonly port: string };

/** Returns a function to call while the step waits for the leaders of new clusters. For other steps it does nothing. */
export function firstElections(plan: Plan, step: Step, context: Context): () => Promise<unknown> {
  const calls = step.after.flatMap((check) => (check.kind === "majority" ? [electionIn(plan, check, context)] : []));
  return () => Promise.all(calls.map((call) => call()));
}

function electionIn(
  { steps }: Plan,
  { servers, cid }: Extract<Check, { readonly kind: "majority" }>,
  context: Context,
): () => Promise<void> {
  const candidates = steps
    .flatMap((step) => step.do)
    .flatMap((action): Candidate[] => {
      if (action.kind !== "create-cluster" || action.cid !== cid || action.finished === undefined) return [];
      const server = servers.find(({ member }) => member === action.member);
      // A port with TLS accepts only the certificates of members.
      const [, host, port] = /^tcp:\[?([^[\]/]+?)\]?:(\d+)$/.exec(action.address) ?? [];
      return server === undefined || host === undefined || port === undefined
        ? []
        : [{ server, sid: action.sid, host, port }];
    });
  let nextMs = 0;
  return async () => {
    if (candidates.length === 0 || performance.now() < nextMs) return;
    const ask = (server: ServerRef) =>
      askServer(context.tools(server.member), server, context.tls).catch(() => undefined);
    const ready = (await Promise.all(servers.map(ask))).flatMap((facts) =>
      facts?.cid === cid && facts ? [facts] : [],
    );
    if (!hasQuorum(ready, servers.length) || ready.some(({ connected }) => connected)) return;
    const at = candidates.findIndex(({ sid }) => ready.some((facts) => facts.sid === sid));
    for (const candidate of at === -1 ? [] : candidates.splice(at, 1)) {
      await handOver(candidate, cid, context);
      nextMs = performance.now() + ELECTION_MS;
    }
  };
}

async function handOver(
  { server, sid, host, port }: Candidate,
  cid: string | undefined,
  context: Context,
): Promise<void> {
  const params = [{ cluster: cid, to: sid, from: randomUUID(), term: FIRST_TERM, comment: "ovnha: first election" }];
  const message = JSON.stringify({ id: null, method: "become_leader", params });
  const command = [...server.toolPrefix, "bash", "-c", SEND, "ovnha", message, host, port];
  await context
    .tools(server.member)
    .exec(command, { timeoutMs: SEND_MS })
    .catch(() => context.signal?.throwIfAborted());
}
