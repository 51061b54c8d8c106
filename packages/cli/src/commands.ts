/** All commands, in the order of their help. The file of a command is loaded only when it runs. */
import type { CommandEntry } from "./command.ts";

const BACKUP: readonly CommandEntry[] = [
  { name: "take", summary: "back up the databases of the site", load: () => import("./backup/take.ts") },
  { name: "verify", summary: "check the hash, records and rows of backups", load: () => import("./backup/verify.ts") },
  { name: "list", summary: "list the backups of a folder", load: () => import("./backup/list.ts") },
  { name: "rotate", summary: "remove backups that are no longer needed", load: () => import("./backup/rotate.ts") },
  { name: "rehearse", summary: "restore a backup on a scratch server", load: () => import("./backup/rehearse.ts") },
  {
    name: "check-dirs",
    summary: "check that the folders of a member survive a reboot",
    load: () => import("./backup/check-dirs.ts"),
  },
];

const FILE: readonly CommandEntry[] = [
  { name: "inspect", summary: "show what a database file holds", load: () => import("./file/inspect.ts") },
  { name: "rank", summary: "choose the file that a recovery starts from", load: () => import("./file/rank.ts") },
  { name: "show", summary: "print the tables or rows of a file", load: () => import("./file/show.ts") },
  { name: "diff", summary: "compare the rows of files or the cluster", load: () => import("./file/diff.ts") },
  { name: "history", summary: "show every change of one row", load: () => import("./file/history.ts") },
];

const SIM: readonly CommandEntry[] = [
  { name: "run", summary: "run a scenario and show what happens", load: () => import("./sim/run.ts") },
  { name: "plan", summary: "judge a rolling restart and find a safe one", load: () => import("./sim/plan.ts") },
  { name: "odds", summary: "compute minutes per year without a quorum", load: () => import("./sim/odds.ts") },
  {
    name: "sweep",
    summary: "run a scenario with many seeds, or search for failures",
    load: () => import("./sim/sweep.ts"),
  },
  {
    name: "replay",
    summary: "run a saved failure again, or shorten its schedule",
    load: () => import("./sim/replay.ts"),
  },
  { name: "page", summary: "write the simulator as one page for a browser", load: () => import("./sim/page.ts") },
  { name: "timer", summary: "recommend an election timer", load: () => import("./sim/timer.ts") },
  { name: "twin", summary: "compare the simulator with real servers", load: () => import("./sim/twin.ts") },
  { name: "list", summary: "list the shipped scenarios, or print one", load: () => import("./sim/list.ts") },
];

/** The headings of the help. */
const TASK = {
  setUp: "Set up",
  look: "Look at a cluster",
  maintain: "Maintain a working cluster",
  members: "Change the members",
  repair: "Repair a broken cluster",
  data: "Work with the data",
};

export const COMMANDS: readonly CommandEntry[] = [
  {
    name: "init",
    task: TASK.setUp,
    work: "asking the members",
    summary: "write the site file, which describes your cluster",
    load: () => import("./site/init.ts"),
  },
  {
    name: "protect",
    task: TASK.setUp,
    work: "asking the members",
    summary: "install keeper, backups, exporter and disk guards",
    load: () => import("./protect/protect.ts"),
  },
  {
    name: "sandbox",
    task: TASK.setUp,
    summary: "start a cluster on this machine to practise on",
    load: () => import("./sandbox/sandbox.ts"),
  },
  {
    name: "completion",
    task: TASK.setUp,
    summary: "print a completion script for your shell",
    load: () => import("./reference/completion.ts"),
  },
  {
    name: "status",
    task: TASK.look,
    work: "asking the members",
    summary: "show the leader and all members of both databases",
    load: () => import("./cluster/status.ts"),
  },
  {
    name: "watch",
    task: TASK.look,
    summary: "show the status live, or one line for each event",
    load: () => import("./cluster/watch.ts"),
  },
  {
    name: "doctor",
    task: TASK.look,
    work: "asking the members",
    summary: "say what is wrong, why, and what to do",
    load: () => import("./cluster/doctor.ts"),
  },
  {
    name: "metrics",
    task: TASK.look,
    summary: "print or serve metrics for Prometheus",
    load: () => import("./cluster/metrics.ts"),
  },
  {
    name: "restart",
    task: TASK.maintain,
    work: "asking the members",
    summary: "restart members one at a time, keeping the quorum",
    load: () => import("./change/restart.ts"),
  },
  {
    name: "gate",
    task: TASK.maintain,
    summary: "check or wait until a member may safely go down",
    load: () => import("./cluster/gate.ts"),
  },
  {
    name: "drill",
    task: TASK.maintain,
    work: "drilling",
    summary: "make the leaders hand over, and measure the pause",
    load: () => import("./drill/drill.ts"),
  },
  {
    name: "timer",
    task: TASK.maintain,
    work: "asking the members",
    summary: "change the election timer of a database",
    load: () => import("./change/timer.ts"),
  },
  {
    name: "convert",
    task: TASK.maintain,
    work: "working on the schemas",
    summary: "convert the schemas after an upgrade of OVN",
    load: () => import("./change/convert.ts"),
  },
  { name: "sim", task: TASK.maintain, summary: "simulate restarts, faults and lost disks", commands: SIM },
  {
    name: "join",
    task: TASK.members,
    work: "asking the members",
    summary: "add a new member to the cluster",
    load: () => import("./change/replace.ts"),
  },
  {
    name: "leave",
    task: TASK.members,
    work: "asking the members",
    summary: "remove a running member from the cluster",
    load: () => import("./change/leave.ts"),
  },
  {
    name: "kick",
    task: TASK.members,
    work: "asking the members",
    summary: "remove a dead member from the cluster",
    load: () => import("./change/kick.ts"),
  },
  {
    name: "replace",
    task: TASK.members,
    work: "asking the members",
    summary: "give one member new files after a new host or disk",
    load: () => import("./change/replace.ts"),
  },
  {
    name: "recover",
    task: TASK.repair,
    work: "asking the members",
    summary: "find all faults and repair them; try this first",
    load: () => import("./change/recover.ts"),
  },
  {
    name: "runbook",
    task: TASK.repair,
    work: "asking the members",
    summary: "print the steps of a repair, to carry out by hand",
    load: () => import("./cluster/runbook.ts"),
  },
  {
    name: "keep",
    task: TASK.repair,
    summary: "watch the cluster, and make the repairs you allow",
    load: () => import("./keep/keep.ts"),
  },
  {
    name: "backup",
    task: TASK.data,
    work: "working on the backups",
    summary: "take, verify and rotate backups",
    commands: BACKUP,
  },
  {
    name: "undelete",
    task: TASK.data,
    work: "searching the logs and backups",
    summary: "bring back a deleted router, switch, port or other row",
    load: () => import("./change/undelete.ts"),
  },
  {
    name: "restore",
    task: TASK.data,
    work: "preparing the restore",
    summary: "rebuild the whole cluster from a backup",
    load: () => import("./change/restore.ts"),
  },
  { name: "file", task: TASK.data, work: "reading", summary: "inspect and compare database files", commands: FILE },
  {
    name: "types",
    task: TASK.data,
    summary: "print a database schema as a TypeScript module",
    load: () => import("./types/types.ts"),
  },
];
