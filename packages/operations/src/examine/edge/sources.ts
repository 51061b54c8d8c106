/** The table of what an examination reads besides the database servers. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import type { NoticeFacts, ServiceReading } from "@ovnha/cluster/core";
import { DATABASE_OF, needsAnotherReading } from "@ovnha/cluster/internal/core";
import {
  askChassis,
  askGlobalRows,
  askLimits,
  askReading,
  canCommit,
  hasNoWorker,
  hasSteppedDown,
  judgedServers,
  kubeOvnClusterOf,
  ofOvn,
  type Reach,
  readCertificates,
  readContested,
  readRewrittenRows,
  readTableSizes,
} from "@ovnha/cluster/internal";
import { type OwnWork, readOwnWork } from "../../execute/lock/edge/leftovers.ts";
import { lastDrill } from "../../memory/drill-record.ts";
import { findClusterDoubts } from "../../memory/edge/identity.ts";
import type { SiteMemory, Tracked } from "../../memory/edge/site-memory.ts";
import { readBackupDisk, readBackups } from "./backups.ts";
import { withDatapaths } from "./datapaths.ts";
import { askDirectories } from "./directories.ts";
import type { ExamineOptions } from "./examination.ts";
import { type RowLookUps, withNamedRows } from "./named-rows.ts";
import { recentObstacles } from "./obstacles.ts";
import { askRestartObstacles, type Restarts } from "./restarts.ts";
import { within } from "./source.ts";

type Judged = Pick<NoticeFacts, "observation" | "verdict">;

/** What each source returns. */
export type SourceValues = Pick<NoticeFacts, "chassis" | "backups" | "limits" | "certificates" | "drill" | "keeper"> & {
  readonly operations?: OwnWork | undefined;
  readonly identity?: NoticeFacts["doubts"];
  readonly northd?: NoticeFacts["readings"];
  readonly kubernetes?: NoticeFacts["kubernetes"];
  readonly claims?: NoticeFacts["contested"];
  readonly tables?: NoticeFacts["tableSizes"];
  readonly rewrites?: NoticeFacts["rewritten"];
  readonly directories?: NoticeFacts["directories"];
  readonly restarts?: Restarts | undefined;
  readonly space?: NoticeFacts["backupDisk"];
};

/** What the sources of one site share, also between examinations. */
export interface SourceContext {
  readonly reach: Reach;
  readonly memory: SiteMemory;
  readonly options: Pick<ExamineOptions, "depth" | "env">;
  isChanging: Promise<boolean>;
  readings: readonly ServiceReading[];
  readonly rowLookUps: RowLookUps;
  /** When the last change reached Southbound. */
  translatedMs: Promise<number | undefined>;
  /** An earlier observation, which shows whether Southbound is changing. */
  earlier: Judged["observation"] | undefined;
}

export interface SourceDefinition<T> {
  /** The least pause between two reads of a site that is followed, in ms. */
  readonly everyMs: number;
  /** A glance reads it too. */
  readonly isUrgent?: true;
  /** It watches for seconds, so a single examination waits longer for it. */
  readonly isSlow?: true;
  /** No repair depends on it, so `Examiner.judge` leaves it out. That keeps the keeper's rounds cheap. */
  readonly isAdvisory?: true;
  readonly applies?: (reach: Reach) => boolean;
  /**
   * Begins the questions, and returns the function that finishes them. `before` is an observation that has just ended. Without
   * it, one begins at the same moment, and each host gets one command for both.
   */
  readonly ask: (
    context: SourceContext,
    before?: Judged["observation"],
  ) => (judged: Judged & Pick<Tracked, "history">) => Promise<T>;
}

/** Includes the login, because this may be the first command for a host. In ms. */
const CLAIMS_MS = 10_000;
/** How long the bucket may take when a cluster is first compared with it, in ms. */
const BUCKET_MS = { glance: 4_000, full: 20_000 };

/** A source may use what one before it has put into the context. */
export const SOURCES: { readonly [Name in keyof SourceValues]-?: SourceDefinition<SourceValues[Name]> } = {
  operations: {
    everyMs: 3_000,
    isUrgent: true,
    isSlow: true,
    ask(context) {
      const work = readOwnWork(context.reach.site, CLAIMS_MS, context.reach.signal);
      context.isChanging = work.then(({ operations }) => operations.length > 0).catch(() => false);
      return () => work;
    },
  },
  northd: {
    everyMs: 3_000,
    isUrgent: true,
    isSlow: true,
    applies: ({ targets }) => targets.has(DATABASE_OF.nb),
    ask(context, before) {
      const finish = askReading(context.reach, before);
      return async (judged) => {
        const first = finish(judgedServers(judged));
        context.translatedMs = first.then(({ north }) => north?.sbCfgMs || undefined).catch(() => undefined);
        context.readings = await confirmed(context, judged, [...context.readings, await first]);
        const { reach, options, rowLookUps } = context;
        const readings = await withDatapaths(reach, judged, context.readings);
        return options.depth === "full" ? withNamedRows(reach, judged.observation, readings, rowLookUps) : readings;
      };
    },
  },
  chassis: {
    everyMs: 60_000,
    isUrgent: true,
    applies: ({ targets }) => targets.has(DATABASE_OF.sb),
    ask(context, before) {
      const finish = askChassis(context.reach, before);
      return async ({ observation }) => finish(observation, await context.translatedMs);
    },
  },
  backups: {
    everyMs: 3_000,
    isUrgent: true,
    applies: ({ site }) => site.backups !== undefined,
    ask:
      ({ reach }) =>
      (judged) =>
        readBackups(reach.site, judged.observation, reach.signal),
  },
  space: {
    everyMs: 60_000,
    isAdvisory: true,
    applies: ({ site }) => site.backups !== undefined,
    ask:
      ({ reach }) =>
      () =>
        readBackupDisk(reach.site, reach.signal),
  },
  identity: {
    everyMs: 60_000,
    isUrgent: true,
    isSlow: true,
    // A keeper and a recovery make this comparison themselves, without this time limit.
    isAdvisory: true,
    applies: ({ site }) => (site.backups ?? site.offsite ?? kubeOvnClusterOf(site)) !== undefined,
    ask({ reach: { site, signal }, memory, options: { depth, env } }) {
      const isQuick = depth === "glance";
      const options = {
        stateFolder: memory.folder,
        isQuick,
        bucketMs: BUCKET_MS[isQuick ? "glance" : "full"],
        env,
        signal,
      };
      return ({ observation, history }) => findClusterDoubts(site, observation, { ...options, history });
    },
  },
  limits: {
    everyMs: 300_000,
    applies: ({ targets }) => targets.has(DATABASE_OF.nb) || targets.has(DATABASE_OF.sb),
    ask({ reach }, before) {
      const finish = askLimits(reach, before);
      return ({ observation }) => finish(observation);
    },
  },
  tables: {
    everyMs: 300_000,
    isAdvisory: true,
    ask: (context) => (judged) => readTableSizes(context.reach, judged.observation),
  },
  rewrites: {
    everyMs: 60_000,
    isAdvisory: true,
    ask:
      ({ reach, earlier }) =>
      ({ observation }) =>
        readRewrittenRows(reach, earlier ?? observation, observation),
  },
  claims: {
    everyMs: 60_000,
    ask: (context) => (judged) => {
      const { reach, earlier = judged.observation } = context;
      context.earlier = judged.observation;
      return readContested(reach, earlier, judged.observation);
    },
  },
  directories: {
    everyMs: 300_000,
    isAdvisory: true,
    ask({ reach }) {
      const finish = askDirectories(reach);
      return ({ observation }) => finish(observation);
    },
  },
  restarts: {
    everyMs: 300_000,
    isAdvisory: true,
    ask: ({ reach }) => askRestartObstacles(reach),
  },
  certificates: {
    everyMs: 300_000,
    applies: ({ site }) => site.tls !== undefined,
    ask:
      ({ reach }) =>
      () =>
        readCertificates(reach),
  },
  kubernetes: {
    everyMs: 3_000,
    isSlow: true,
    applies: ({ site }) => kubeOvnClusterOf(site) !== undefined,
    ask:
      ({ reach }) =>
      ({ verdict }) =>
        recentObstacles(reach, verdict),
  },
  drill: {
    everyMs: 0,
    ask:
      ({ memory }) =>
      () =>
        memory.drills().then(lastDrill),
  },
  keeper: {
    everyMs: 0,
    ask:
      ({ memory }) =>
      () =>
        memory.lastDecision(),
  },
};

/** How long the repair of a database waits for the sign of an erased Southbound, in ms. */
const ERASURE_MS = 2_000;

/** Returns whether Southbound was last written from another Northbound. It asks only servers that have just answered. */
export async function mayBeErased(reach: Reach, judged: Judged): Promise<boolean> {
  if (ofOvn(judged).length < 2 || !canCommit(judged)) return false;
  const rows = askGlobalRows(reach, judged.observation)(judgedServers(judged)).catch(() => undefined);
  return (await within(ERASURE_MS, rows))?.isFromOtherNorthbound === true;
}

/** Between two readings of ovn-northd, in ms. */
const PAUSE_MS = 1_000;
/** A state that keeps changing is left to the next examination. */
const MORE_READINGS_MAX = 4;
/** More than five minutes of an exporter's readings. */
const READINGS_MAX = 200;
/** The checks compare the logs of only the last readings. */
const LOGS_MAX = 3;

/** Adds readings until they confirm or refute a fault. A healthy, idle site needs none. */
async function confirmed(
  context: SourceContext,
  judged: Judged,
  readings: readonly ServiceReading[],
): Promise<ServiceReading[]> {
  const { reach } = context;
  const added: ServiceReading[] = [];
  while (added.length < MORE_READINGS_MAX && needsAnotherReading(judged, [...readings, ...added])) {
    if (await context.isChanging) break;
    await pause(PAUSE_MS, undefined, { signal: reach.signal });
    added.push(await askReading(reach, judged.observation)(judgedServers(judged)));
  }
  // An election disconnects a healthy ovn-northd for seconds, and the observation cannot show one that began after it.
  const last = added.at(-1);
  const isMisleading = last !== undefined && hasNoWorker(last) && (await hasLostLeader(reach, judged.observation));
  return [...readings, ...(isMisleading ? [] : added)]
    .slice(-READINGS_MAX)
    .map((each, index, all) => (index < all.length - LOGS_MAX ? withoutLogs(each) : each));
}

/** Observes the servers again, and returns whether a leader has stepped down since `earlier`. */
async function hasLostLeader({ site, signal }: Reach, earlier: Judged["observation"]): Promise<boolean> {
  const now = await observe(site, { databases: ["nb", "sb"], extras: [], previous: earlier, signal });
  return hasSteppedDown(earlier, now);
}

function withoutLogs(reading: ServiceReading): ServiceReading {
  return { ...reading, members: reading.members.map(({ northdLog: _, controllerLog: __, ...rest }) => rest) };
}
