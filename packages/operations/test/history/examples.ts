/** Histories that have misled ovnha on real servers or in the random sample, and three that must need no question. */
import { ALL, BOTH, type Databases, type Event, type History, type Members, type SourceName } from "./events.ts";
import type { Progress } from "./execution.ts";
import { DAY_MS, HOUR_MS } from "./world.ts";

const write = (rows: number, databases = BOTH): Event => ({ type: "write", databases, rows, to: "newest" });
const hours = (count: number): Event => ({ type: "wait", ms: count * HOUR_MS });
const days = (count: number): Event => ({ type: "wait", ms: count * DAY_MS });
const wipe = (members: Members, databases = BOTH): Event => ({ type: "wipe", members, databases });
const bootstrap = (databases = BOTH): Event => ({ type: "bootstrap", databases });
const refill = (databases: Databases): Event => ({ type: "refill", databases });
const compact = (databases = BOTH): Event => ({ type: "compact", databases });
const restore = (source: SourceName, until: Progress): Event => ({ type: "restore", source, until });
const recover = (until: Progress): Event => ({ type: "recover", until });
const returnDisks = (...members: Members): Event => ({ type: "return disks", members, snapshot: "last" });
const [install, uninstall, backup, dump, doctor, snapshot, start] = (
  ["install", "uninstall", "backup", "dump", "doctor", "snapshot disks", "start servers"] as const
).map((type): Event => ({ type })) as [Event, Event, Event, Event, Event, Event, Event];

/** Every history begins with an installation. Each row of events is one period. */
const history = (...periods: readonly Event[][]): History => ({ events: [install, ...periods.flat()] });

export const EXAMPLES: Readonly<Record<string, History>> = {
  "a restore was abandoned weeks before a wipe": history(
    [write(20), backup, days(9)],
    [restore("last backup", "the start of the move"), start, write(20), days(21)],
    [write(20), compact(), backup, hours(8), write(5), wipe([1, 2])],
  ),
  "a compaction hides a manual restore": history(
    [write(20), dump, days(27), write(150, ["nb"]), backup, doctor, days(1)],
    [{ type: "manual restore", source: "dump" }, write(10), days(1), compact(), days(1), write(5)],
  ),
  "a restore of the wrong backup was cancelled before one disk was wiped": history(
    [write(20), doctor, restore("foreign", "the upload")],
    [write(10), wipe([1])],
  ),
  "a restore of the wrong backup was abandoned on a healthy site": history([
    write(20),
    doctor,
    restore("foreign", "the upload"),
    write(10),
  ]),
  "a restore was killed at its first stop command, and Northbound was lost": history(
    [write(20), restore("foreign", "the first stop command"), write(10, ["sb"])],
    [wipe(ALL, ["nb"]), bootstrap(["nb"])],
  ),
  "an old lock file makes a new Northbound look as old as Southbound": history(
    [write(30), dump, days(1), write(10, ["sb"])],
    [{ type: "wipe", members: ALL, databases: ["nb"], keepsLockFiles: true }, bootstrap(["nb"]), days(1)],
    [compact(["nb"]), days(1), restore("dump", "the upload"), write(5, ["sb"])],
  ),
  "a disk of an earlier installation returns": history(
    [write(100), snapshot, uninstall, days(35)],
    [install, write(20), days(5), write(5), returnDisks(3)],
  ),
  "a restore was reverted by hand weeks before a wipe": history(
    [write(20), backup, write(10), days(1)],
    [restore("last backup", "the end"), backup, { type: "put old files back" }, days(21)],
    [write(20), backup, hours(8), write(5), wipe([1, 2])],
  ),
  "a disk snapshot from before a rebuild returns": history(
    [write(20), backup, snapshot, days(1)],
    [wipe([1, 2]), recover("the end"), write(20), days(21)],
    [write(20), backup, hours(8), wipe(ALL), returnDisks(3)],
  ),
  "Northbound is wiped days after Southbound was replaced": history(
    [write(30), days(24), backup, doctor, days(1)],
    [wipe(ALL, ["sb"]), bootstrap(["sb"]), refill(["sb"]), days(5)],
    [write(20), backup, hours(8), wipe([1, 2], ["nb"]), bootstrap(["nb"])],
  ),
  "a site that was refilled weeks ago is wiped again": history(
    [write(30), backup, doctor, days(1)],
    [wipe(ALL), bootstrap(), refill(BOTH), backup, days(11)],
    [write(20), backup, days(10), write(20), backup, hours(8), wipe(ALL)],
  ),
  "two old snapshots of the same cluster elect a leader": history(
    [write(20), snapshot, days(21)],
    [write(30), backup, doctor, hours(8), wipe(ALL), returnDisks(1, 2)],
  ),
  "all members are wiped, and their clocks are a year behind": history(
    [write(40), days(30), backup, hours(8)],
    [wipe(ALL), { type: "set clocks", offsetMs: -365 * DAY_MS }, bootstrap(), write(1)],
  ),
  "chassis refill the Southbound of a wipe before a restore is killed": history(
    [write(10), dump, hours(1)],
    [wipe(ALL), bootstrap(["sb"]), write(40, ["sb"]), hours(1 / 6), bootstrap(["nb"]), restore("dump", "the upload")],
  ),
  "clients fill a wipe bootstrap in the minutes after a restore was cancelled": history(
    [write(10), backup, hours(1)],
    [wipe(ALL), bootstrap(), restore("last backup", "the upload"), write(30), wipe([2, 3])],
  ),
  "a disk of an earlier installation returns while a rebuild is interrupted": history(
    [write(500), snapshot, uninstall, install, write(4), days(5), write(5)],
    [wipe([2, 3]), recover("the first stop command"), returnDisks(3)],
  ),
  "the last copy of the data is a file that an interrupted rebuild has prepared": history(
    [write(40), days(90)],
    [wipe([1, 2]), bootstrap(), recover("the start of the move"), wipe([1, 3]), bootstrap()],
  ),
  "the last copy of the data is a file of a rebuild that was undone": history(
    [write(20), wipe([2, 3]), recover("the end"), { type: "undo" }],
    [{ type: "wipe", members: [1, 2], databases: BOTH, keepsLockFiles: true }, bootstrap()],
  ),
  "a restore of a foreign dump dies before its first rename, and all database files are removed": history(
    [write(20), backup, restore("foreign", "the start of the move")],
    [{ type: "wipe", members: ALL, databases: BOTH, keepsLockFiles: true }],
  ),
  "a machine that has seen the lost writes finds them on the only member that was not rolled back": history(
    [write(20), snapshot, write(30), doctor, { type: "host down", member: 3 }],
    [wipe([1, 2]), { type: "hosts up", staysStopped: true }, returnDisks(1, 2)],
  ),
  "two members return to snapshots, reuse the term of the stopped third one, and outgrow its log": history(
    [write(20), snapshot, { type: "host down", member: 1 }, write(30), { type: "hosts up" }],
    [{ type: "host down", member: 3 }, wipe([1, 2]), { type: "hosts up", staysStopped: true }],
    [returnDisks(1, 2), { type: "host down", member: 1 }, { type: "hosts up" }, write(200)],
  ),
  "an answer for the backup of a rolled-back cluster is interrupted after its first rename": history(
    [write(20), snapshot, write(30), backup, hours(1)],
    [wipe(ALL), returnDisks(1, 2, 3), write(60), { type: "answer", which: "last", until: "the first rename" }],
  ),

  "control: two members of a site without ovnha are wiped": {
    ...history([write(40), compact(), days(60), write(10)], [wipe([1, 2]), bootstrap(), write(1, ["nb"])]),
    automatic: "one surviving disk",
  },
  "control: two members are wiped after an accepted reinstallation": {
    ...history(
      [write(150), days(25), backup, days(1)],
      [uninstall, install, write(20), { type: "accept clusters" }, doctor, days(4)],
      [write(10), wipe([1, 2]), bootstrap()],
    ),
    automatic: "one surviving disk",
  },
  "control: a colleague finishes an interrupted rebuild": {
    ...history([write(40), days(30)], [wipe([1, 2]), bootstrap(), recover("the start of the move"), hours(2)]),
    automatic: "interrupted plan",
  },
};
