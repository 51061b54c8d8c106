/** All commands, in the order of their help. The file of a command is loaded only when it runs. */
import type { CommandEntry } from "./command.ts";

const BACKUP: readonly CommandEntry[] = [
  { name: "take", summary: "back up the databases of the site", load: () => import("./backup/take.ts") },
  { name: "verify", summary: "check backups from end to end", load: () => import("./backup/verify.ts") },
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
  { name: "history", summary: "show every change of one row", load: () => import("./file/history.ts") },
];

const SIM: readonly CommandEntry[] = [
  { name: "run", summary: "run a scenario and show what happens", load: () => import("./sim/run.ts") },
  { name: "plan", summary: "judge a rolling restart and find a safe one", load: () => import("./sim/plan.ts") },
  { name: "odds", summary: "compute minutes per year without a quorum", load: () => import("./sim/odds.ts") },
  { name: "sweep", summary: "run many seeds, or search for failures", load: () => import("./sim/sweep.ts") },
  { name: "replay", summary: "run a saved failure again, or make one small", load: () => import("./sim/replay.ts") },
  { name: "timer", summary: "recommend an election timer", load: () => import("./sim/timer.ts") },
  { name: "twin", summary: "compare the simulator with real servers", load: () => import("./sim/twin.ts") },
  { name: "list", summary: "list the shipped scenarios, or print one", load: () => import("./sim/list.ts") },
];

export const COMMANDS: readonly CommandEntry[] = [
  { name: "status", summary: "show all members of both databases", load: () => import("./cluster/status.ts") },
  { name: "watch", summary: "the same, live; one line per event in a pipe", load: () => import("./cluster/watch.ts") },
  { name: "doctor", summary: "say what is wrong, why, and what to do", load: () => import("./cluster/doctor.ts") },
  { name: "gate", summary: "let one member at a time go down", load: () => import("./cluster/gate.ts") },
  { name: "restart", summary: "restart members, one after another", load: () => import("./change/restart.ts") },
  { name: "drill", summary: "rehearse a fail-over, and measure the pause", load: () => import("./drill/drill.ts") },
  { name: "kick", summary: "remove a dead member from its cluster", load: () => import("./change/kick.ts") },
  { name: "join", summary: "add a new member to the cluster", load: () => import("./change/replace.ts") },
  { name: "leave", summary: "make a running member leave its cluster", load: () => import("./change/leave.ts") },
  { name: "timer", summary: "change the election timer", load: () => import("./change/timer.ts") },
  { name: "replace", summary: "rebuild a member with a new host or disk", load: () => import("./change/replace.ts") },
  { name: "recover", summary: "make a broken cluster work again", load: () => import("./change/recover.ts") },
  { name: "keep", summary: "watch, and repair within set limits", load: () => import("./keep/keep.ts") },
  { name: "backup", summary: "take, check and rotate backups", commands: BACKUP },
  { name: "restore", summary: "rebuild the cluster from a backup", load: () => import("./change/restore.ts") },
  { name: "file", summary: "read database files", commands: FILE },
  { name: "sim", summary: "simulate restarts, faults and lost disks", commands: SIM },
  { name: "sandbox", summary: "start a cluster to try things on", load: () => import("./sandbox/sandbox.ts") },
  { name: "types", summary: "print a schema as TypeScript", load: () => import("./types/types.ts") },
  {
    name: "metrics",
    summary: "print metrics for Prometheus, or serve them",
    load: () => import("./cluster/metrics.ts"),
  },
  { name: "runbook", summary: "print every step of a repair", load: () => import("./cluster/runbook.ts") },
  { name: "init", summary: "write the site file", load: () => import("./site/init.ts") },
  { name: "completion", summary: "print shell completion", load: () => import("./reference/completion.ts") },
];
