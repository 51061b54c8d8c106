/** Asks the gate of a real cluster, waits for it, and reserves the right to go down. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import { ClusterError, type Health, type History, type Observation, track, type Verdict } from "@ovnha/cluster/core";
import { DATABASE_NAMES, databaseName, databasesOf, emptyHistory, type Site } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { ServerNames } from "@ovnha/cluster/internal";
import { checkOptions } from "../../../safety.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { HOLD_MS_MAX } from "../../lock/claim.ts";
import { COMMAND_MS } from "../../lock/edge/folder.ts";
import { type GateHold, holdOf } from "../../lock/edge/hold.ts";
import { protect } from "../../lock/edge/protect.ts";
import { operationsUnderWay } from "../../lock/edge/under-way.ts";
import { alsoDown } from "../../../plan/site.ts";
import { checkAccepted } from "../../../survey/accepted-warnings.ts";
import {
  gate,
  type GateOptions,
  type GateReason,
  type GateReasonCode,
  type GateVerdict,
  isAccepted,
  PROGRESS,
} from "../gate.ts";
import { settleTimeOf } from "../../../survey/settle-time.ts";
import { GATE_EXTRAS, reasonsAtHosts } from "./hosts.ts";

type Tracked = ReturnType<typeof track> & { readonly before?: History };

export interface PassOptions extends Pick<GateOptions, "member" | "settleMs" | "keepsMemory" | "accept"> {
  /** The databases whose servers go down; some of them only with `keepsMemory`. Default: all. */
  readonly databases?: readonly string[] | undefined;
  /** Reserves the right to go down for at most this long, in ms; up to a day. Default: nothing is reserved. */
  readonly holdMs?: number | undefined;
  /** How long to wait for a gate that is shut, in ms. Default: 0. */
  readonly waitMs?: number | undefined;
  /** Called before each further attempt, so that a waiting gate follows replaced members. Return the same object if nothing has changed. */
  readonly currentSite?: (() => Promise<Site>) | undefined;
  readonly onWaiting?: ((reasons: readonly GateReason[]) => void) | undefined;
  /** Replaces `track` of `@ovnha/cluster`, to add known cluster ids. `before` is the history that the verdict used. */
  readonly track?: ((history: History, observation: Observation) => Promise<Tracked>) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** `hold` is present if the gate is open and `holdMs` was given. The caller must dispose it. */
export type Passage = GateVerdict & { readonly health: Health; readonly hold?: GateHold };

/** A healthy cluster shows these for a moment when its leader changes, as it does before each compaction. */
const PASSING: readonly GateReasonCode[] = [...PROGRESS, "NO_LEADER", "NO_QUORUM", "QUORUM_AFTER"];
const PASSING_TRIES = 3;
/** Findings count observations that are at least this far apart, in ms. */
const POLL_MS = 1_000;

/**
 * Returns whether a member may go down now. While it waits, it reserves nothing, so a recovery can run.
 * @throws ClusterError `ABORTED`; `UNREACHABLE` or `INVALID_CONFIG` if the right cannot be reserved; `INVALID_CONFIG`
 * for a name in `accept` that cannot be accepted.
 */
export async function passGate(site: Site, options: PassOptions = {}): Promise<Passage> {
  checkOptions("passGate", options);
  const { holdMs, waitMs = 0, signal } = options;
  if (holdMs !== undefined && !(holdMs >= 1_000 && holdMs <= HOLD_MS_MAX))
    throw new ClusterError(
      "INVALID_CONFIG",
      `the hold time must be between 1 s and 24 h, but is too ${holdMs > HOLD_MS_MAX ? "long" : "short"} (about ${formatDuration(holdMs)})`,
    );
  checkAccepted(options.accept);
  refuseNarrowing(site, options);
  const names = new ServerNames(signal);
  let given = site;
  let current = await names.expandSite(given);
  let look = looker(current, options);
  const endMs = performance.now() + waitMs;
  for (let tries = 1; ; tries++) {
    const passage = await attempt(current, options, look);
    const isPassing = tries < PASSING_TRIES && passage.reasons.every(({ code }) => PASSING.includes(code));
    if (passage.isOpen || (performance.now() >= endMs && !isPassing)) return passage;
    if (!isPassing) options.onWaiting?.(passage.reasons);
    await pause(POLL_MS, undefined, { signal }).catch(() => {});
    const next = (await options.currentSite?.()) ?? given;
    if (next === given && !(await names.refresh())) continue;
    given = next;
    current = await names.expandSite(given);
    look = looker(current, options);
  }
}

/** A database that is left out is not judged, so its server must stay up. */
function refuseNarrowing(site: Site, { databases, member, keepsMemory }: PassOptions): void {
  const asked = databases?.map(databaseName);
  const other = databasesOf(site)
    .map((key) => DATABASE_NAMES[key])
    .find((database) => asked?.includes(database) === false);
  if (other === undefined) return;
  const going = site.members.filter(({ name }) => member === undefined || name === member);
  const isShared = going.some(({ name }) => alsoDown(site, "restart", name, other).length > 0);
  if (keepsMemory === true && !isShared) return;
  const reason = isShared
    ? `one command restarts both servers, so ${other} would go down too. Omit --db to check both databases`
    : `a reboot would take ${other} down too. If you are restarting only this server, add --no-reboot. Otherwise omit --db`;
  throw new ClusterError("INVALID_CONFIG", reason);
}

type Sample = Pick<GateVerdict, "reasons" | "accepted"> & {
  readonly observation: Observation;
  readonly verdict: Verdict;
};
/** Without an observation from a settle time ago, only the present health is checked. */
type Look = (previous?: Observation) => Promise<Sample>;

function looker(site: Site, options: PassOptions): Look {
  const { databases, signal } = options;
  const { expected } = site;
  let history = emptyHistory();
  let last: Observation | undefined;
  return async (previous) => {
    const observation = await observe(site, { databases, extras: GATE_EXTRAS, previous: last, signal });
    last = observation;
    const tracked: Tracked = (await options.track?.(history, observation)) ?? track(history, observation, { expected });
    const judged = gate(observation, { ...options, previous, expected, history: tracked.before ?? history });
    history = tracked.history;
    const reasons = judged.reasons.filter(({ code }) => previous !== undefined || !PROGRESS.includes(code));
    return { ...judged, observation, verdict: tracked.verdict, reasons };
  };
}

/** Three samples confirm what needs three. The first one that shows a problem ends the attempt. */
async function attempt(site: Site, options: PassOptions, look: Look): Promise<Passage> {
  const { member, holdMs, signal } = options;
  const acceptedAtHosts: GateReason[] = [];
  const answer = (sample: Sample, more: readonly GateReason[] = []): Passage => {
    const reasons = [...more, ...sample.reasons];
    const accepted = [...(sample.accepted ?? []), ...acceptedAtHosts];
    const { health } = sample.verdict;
    return { isOpen: reasons.length === 0, member, reasons, ...(accepted.length > 0 && { accepted }), health };
  };
  const [first, others] = await Promise.all([look(), operations(site)]);
  if (first.reasons.length + others.length > 0) return answer(first, others);
  const halfMs = Math.max(POLL_MS, (options.settleMs ?? settleTimeOf(first.observation)) / 2) + 25;
  const half = (): Promise<void> => pause(halfMs, undefined, { signal }).catch(() => {});
  await half();
  const second = await look();
  if (second.reasons.length > 0) return answer(second);
  const [atHosts] = await Promise.all([
    reasonsAtHosts(site, placesOf(site, undefined, signal), second.observation, member),
    half(),
  ]);
  acceptedAtHosts.push(...atHosts.filter((reason) => isAccepted(reason, options.accept)));
  const objections = atHosts.filter((reason) => !acceptedAtHosts.includes(reason));
  if (objections.length > 0) return answer(second, objections);
  if (holdMs === undefined) return answer(...(await Promise.all([look(first.observation), operations(site)])));

  const voters = Object.fromEntries(
    second.verdict.databases.map(({ database, quorum }) => [database, quorum.configured]),
  );
  const lock = await protect(site, { kind: "gate" }, { isRescue: false, voters, signal, onNote: () => {} }).catch(
    (error: unknown) => {
      if (error instanceof ClusterError && error.code === "LOCKED") return error.message;
      throw error;
    },
  );
  if (typeof lock === "string") return answer(second, [locked(lock)]);
  let hold: GateHold | undefined;
  try {
    // The sample that opens the gate is taken under the lock.
    const last = await look(first.observation);
    if (last.reasons.length > 0) return answer(last);
    hold = await holdOf(lock, site, last.observation, { member, forMs: holdMs }, options.keepsMemory !== true);
    return { ...answer(last), hold };
  } finally {
    if (hold === undefined) await lock[Symbol.asyncDispose]();
  }
}

async function operations(site: Site): Promise<GateReason[]> {
  return (await operationsUnderWay(site, COMMAND_MS)).map((other) => locked(withRemedy(other)));
}

function locked(text: string): GateReason {
  return { code: "LOCKED", database: "", text };
}
