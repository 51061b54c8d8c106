/** All commands, in the order of their help. The file of a command is loaded only when it runs. */
import type { CommandEntry } from "./command.ts";

const BACKUP: readonly CommandEntry[] = [
  { name: "take", summary: "back up the OVN databases", load: () => import("./backup/take.ts") },
  { name: "verify", summary: "check the hash, records and rows of backups", load: () => import("./backup/verify.ts") },
  { name: "list", summary: "list the backups in a directory", load: () => import("./backup/list.ts") },
  { name: "rotate", summary: "remove backups that are no longer needed", load: () => import("./backup/rotate.ts") },
  {
    name: "rehearse",
    summary: "test-restore a backup on a temporary server",
    load: () => import("./backup/rehearse.ts"),
  },
  {
    name: "check-dirs",
    summary: "check that a member's data will survive a reboot",
    load: () => import("./backup/check-dirs.ts"),
  },
];

const FILE: readonly CommandEntry[] = [
  { name: "inspect", summary: "show a summary of a database file", load: () => import("./file/inspect.ts") },
  { name: "rank", summary: "find the best database file to recover from", load: () => import("./file/rank.ts") },
  { name: "show", summary: "print the tables or rows of a file", load: () => import("./file/show.ts") },
  { name: "diff", summary: "compare the rows of files or the cluster", load: () => import("./file/diff.ts") },
  { name: "history", summary: "show every change to one row", load: () => import("./file/history.ts") },
];

const SIM: readonly CommandEntry[] = [
  { name: "run", summary: "run a scenario and show what happens", load: () => import("./sim/run.ts") },
  { name: "plan", summary: "check whether a rolling restart is safe", load: () => import("./sim/plan.ts") },
  { name: "odds", summary: "compute minutes per year without a quorum", load: () => import("./sim/odds.ts") },
  {
    name: "sweep",
    summary: "run a scenario with many seeds, or search for failures",
    load: () => import("./sim/sweep.ts"),
  },
  {
    name: "replay",
    summary: "replay or minimize a saved failure",
    load: () => import("./sim/replay.ts"),
  },
  { name: "page", summary: "export the simulator as a single HTML page", load: () => import("./sim/page.ts") },
  { name: "timer", summary: "recommend an election timer", load: () => import("./sim/timer.ts") },
  { name: "twin", summary: "compare the simulator with real servers", load: () => import("./sim/twin.ts") },
  { name: "list", summary: "list the built-in scenarios, or print one", load: () => import("./sim/list.ts") },
];

/** The headings of the help. */
const TASK = {
  setUp: "Set up",
  look: "Inspect a cluster",
  maintain: "Maintain a working cluster",
  members: "Change the members",
  repair: "Repair a broken cluster",
  data: "Work with the data",
};

export const COMMANDS: readonly CommandEntry[] = [
  {
    name: "init",
    task: TASK.setUp,
    work: "querying the members",
    summary: "write the site file, which describes your cluster",
    load: () => import("./site/init.ts"),
  },
  {
    name: "protect",
    task: TASK.setUp,
    work: "querying the members",
    summary: "install auto-recovery, backups, metrics, disk guards",
    load: () => import("./protect/protect.ts"),
  },
  {
    name: "sandbox",
    task: TASK.setUp,
    summary: "start a temporary local cluster for practice",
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
    work: "querying the members",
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
    work: "querying the members",
    summary: "diagnose problems and explain how to fix them",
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
    work: "querying the members",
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
    work: "testing failover",
    summary: "trigger a failover and measure the write pause",
    load: () => import("./drill/drill.ts"),
  },
  {
    name: "timer",
    task: TASK.maintain,
    work: "querying the members",
    summary: "change the election timer of a database",
    load: () => import("./change/timer.ts"),
  },
  {
    name: "convert",
    task: TASK.maintain,
    work: "working on the schemas",
    summary: "convert the schemas after an OVN upgrade",
    load: () => import("./change/convert.ts"),
  },
  { name: "sim", task: TASK.maintain, summary: "simulate restarts, faults and lost disks", commands: SIM },
  {
    name: "join",
    task: TASK.members,
    work: "querying the members",
    summary: "add a new member to the cluster",
    load: () => import("./change/replace.ts"),
  },
  {
    name: "leave",
    task: TASK.members,
    work: "querying the members",
    summary: "remove a running member from the cluster",
    load: () => import("./change/leave.ts"),
  },
  {
    name: "kick",
    task: TASK.members,
    work: "querying the members",
    summary: "remove a dead member from the cluster",
    load: () => import("./change/kick.ts"),
  },
  {
    name: "replace",
    task: TASK.members,
    work: "querying the members",
    summary: "rejoin a member whose files are lost or corrupt",
    load: () => import("./change/replace.ts"),
  },
  {
    name: "recover",
    task: TASK.repair,
    work: "querying the members",
    summary: "find all faults and repair them; try this first",
    load: () => import("./change/recover.ts"),
  },
  {
    name: "accept",
    task: TASK.repair,
    work: "querying the members",
    summary: "declare that a cluster has the right data",
    load: () => import("./change/accept-cluster.ts"),
  },
  {
    name: "admit",
    task: TASK.repair,
    work: "querying the members",
    summary: "let the disk guard pass one deliberate empty start",
    load: () => import("./change/admit.ts"),
  },
  {
    name: "runbook",
    task: TASK.repair,
    work: "querying the members",
    summary: "print the steps for a manual repair",
    load: () => import("./cluster/runbook.ts"),
  },
  {
    name: "keep",
    task: TASK.repair,
    summary: "monitor the cluster and repair it automatically",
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
    summary: "restore a deleted row, or undo a mass deletion",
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
