/** The part of `internal.ts` that performs no I/O, and also runs in a browser. */
export { ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS, majority as majorityOf } from "@ovnha/raft/internal";
export { comparable, hostOf } from "./address.ts";
export { FINDINGS } from "./findings/index.ts";
export { EMPTY_DATABASE, emptyHistory } from "./history/history.ts";
export { noticesOf } from "./notices/notices.ts";
export { needsAnotherReading } from "./notices/readings.ts";
export { SLOW_WRITE_MS } from "./notices/upkeep.ts";
export { crashLoopOf, type LastError, lastErrorOf } from "./observe/crashes.ts";
export { elapsedBetween, judgeTime, type Moment, momentOf, soundElapsedBetween } from "./observe/elapsed.ts";
export { ofLastProcess, recentLines } from "./observe/log-lines.ts";
export { ownWords } from "./observe/quoted-text.ts";
export { selectsUnknown, UNKNOWN_CLIENT } from "./observe/recent/transactions.ts";
export { readServerAnswer, selectServer, serverQuestion } from "./observe/server-row.ts";
export { roleOf } from "./observe/standalone.ts";
export { clientRows, isClientTable } from "./identity/client-rows.ts";
export { isLearnedTable } from "./observe/tables.ts";
export { diskOf, serverRowOf, statusOf } from "./observe/types.ts";
export { layoutOf } from "./quorum/layout.ts";
export { computeQuorum, SETTLE_TIMERS, toleranceOf } from "./quorum/quorum.ts";
export { arrivalsOf, type DatabaseView, keyOf, lineOf, linkState, nameOf, viewDatabase } from "./quorum/view.ts";
export { filePodByHand } from "./reach/kubernetes/file-pod.ts";
export { clientRemote, remotesForClients } from "./site/client-remote.ts";
export type { KeeperLimits, KeeperRight } from "./site/keeper.ts";
export { northdFolder } from "./site/northd.ts";
export {
  baseName,
  type ClientReset,
  type Command,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  type DatabaseLayout,
  type DirectoryRule,
  folderOf,
  type LayoutProfile,
  type Owner,
} from "./site/profile.ts";
export { findProfile, PROFILES } from "./site/profiles.ts";
export { databasesOf, HERE, runnerAt, type RunnerSpec, type Site, type SiteMember } from "./site/site.ts";
export { DATABASE_OF, databaseName, type MemberAccess, targetsOf } from "./site/targets.ts";
export { readStatusAnswer } from "./status/exact.ts";
export { whyListIsCut } from "./status/find.ts";
export { type FindingCause, groupByCause } from "./verdict/causes.ts";
export { weightOf } from "./verdict/to-findings.ts";
export { remember } from "./verdict/track.ts";
