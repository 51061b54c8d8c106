/** Finds a cluster's election timer in the background. The client protocol, which backups use, does not report it. */
import { type MemberAccess, observe, type Site } from "@ovnha/cluster";
import { accessesOf } from "@ovnha/cluster/internal";
import { statusOf, targetsOf } from "@ovnha/cluster/internal/core";
import { type ClusterNote, readClusterNotes } from "../../store/edge/cluster-notes.ts";

export type TimerSource = {
  /** Returns the current site, whose members can change during a continuous backup. */
  readonly site: () => Site | undefined;
  readonly database: string;
  /** The backup directory, which may have the keeper's notes. */
  readonly backups: string;
  /** Ends the requests that are still running. */
  readonly signal: AbortSignal;
};

type Reading = Pick<ClusterNote, "clusterId" | "electionTimerMs"> & { readonly term?: number | undefined };

/** The time between two lookups. A member on another host costs an ssh or kubectl process. */
const REFRESH_MS = { local: 2_000, remote: 60_000 };
const REQUEST_MS = 10_000;

/** Asks the members' control sockets, and falls back to the keeper's notes. A failure only leaves the timer unknown. */
export class ElectionTimerLookup {
  readonly #source: TimerSource;
  #refreshMs = 0;
  #reported: readonly Reading[] = [];
  #noted: readonly Reading[] = [];
  #startedMs = 0;
  #isRunning = false;
  #firstAnswer: Promise<unknown>;
  #clusterId: string | undefined;

  /** Starts the first lookup. */
  constructor(source: TimerSource) {
    this.#source = source;
    this.#firstAnswer = this.#lookUp();
  }

  /** Returns the last known timer at once, and starts a new lookup if that value is old or the cluster has changed. */
  latest(clusterId: string): number | undefined {
    if (!this.#isRunning && (clusterId !== this.#clusterId || performance.now() - this.#startedMs > this.#refreshMs)) {
      this.#clusterId = clusterId;
      this.#firstAnswer = this.#lookUp();
    }
    return this.#timerOf(clusterId);
  }

  /** Returns the timer once a member has answered, but no later than `limitMs` after the lookup began. */
  async within(limitMs: number, clusterId: string): Promise<number | undefined> {
    await new Promise<void>((resolve) => {
      const limit = setTimeout(resolve, Math.max(0, this.#startedMs + limitMs - performance.now()));
      void this.#firstAnswer.then(() => resolve(clearTimeout(limit)));
    });
    return this.#timerOf(clusterId);
  }

  /** Returns the Raft term that a member has reported so far. A backup records it, because a rollback shows in later elections. */
  termOf(clusterId: string): number | undefined {
    return this.#reported.find((reading) => reading.clusterId === clusterId && reading.term !== undefined)?.term;
  }

  #timerOf(clusterId: string): number | undefined {
    return [...this.#reported, ...this.#noted].find((reading) => reading.clusterId === clusterId)?.electionTimerMs;
  }

  /** Resolves at the first answer, so that a dead host costs no time. */
  async #lookUp(): Promise<void> {
    const { site, database, backups } = this.#source;
    const members = controlSockets(site(), database);
    this.#refreshMs = REFRESH_MS[members.some(({ runner }) => runner !== undefined) ? "remote" : "local"];
    this.#startedMs = performance.now();
    this.#isRunning = true;
    this.#noted = [...(await readClusterNotes(site()?.backups)), ...(await readClusterNotes(backups))];
    const reported: Reading[] = [];
    const requests = members.map(async (member) => {
      reported.push(await askMember(member, this.#source));
      this.#reported = reported;
    });
    void Promise.allSettled(requests).then(() => {
      this.#reported = reported;
      this.#isRunning = false;
    });
    await Promise.any(requests).catch(() => {});
  }
}

/** Returns the members whose control sockets can be asked. `OVNHA_NO_TUNNEL=1` says that this process has no credentials for other hosts. */
export function controlSockets(site: Site | undefined, database: string): MemberAccess[] {
  const mayRun = process.env["OVNHA_NO_TUNNEL"] !== "1";
  try {
    return ((site && targetsOf(accessesOf(site)).get(database)) ?? [])
      .filter(({ control, runner, isRelay }) => control !== undefined && !isRelay && (runner === undefined || mayRun))
      .map(({ member, control, runner, toolPrefix }) => ({
        name: member,
        runner,
        databases: { [database]: { control, toolPrefix } },
      }));
  } catch {
    // A backup from explicit remotes must also work with a site whose members cannot be observed.
    return [];
  }
}

/** Rejects if the member is down or still joining, because a joining member reports the default timer. */
async function askMember(member: MemberAccess, { database, signal }: TimerSource): Promise<Reading> {
  const seen = await observe({ members: [member], databases: [database], extras: [], timeoutMs: REQUEST_MS, signal });
  const [status] = seen.databases.flatMap(({ members }) => members).map(statusOf);
  if (status?.state !== "cluster member" || typeof status.clusterId !== "object")
    throw new Error(`${member.name} did not report the election timer of ${database}`);
  // A candidate that is cut off counts terms that its cluster never has.
  const term = status.role === "candidate" ? undefined : status.term;
  return { clusterId: status.clusterId.uuid, electionTimerMs: status.electionTimer?.ms, term };
}
