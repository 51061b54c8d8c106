/** How `ovnha sim plan` prints its advice. */
import type { LiveCluster, PlanVariant, RestartAdvice } from "@ovnha/simulator/core";
import { isBlocked, stopCommand } from "@ovnha/simulator/internal/core";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print } from "../terminal/text.ts";
import { printManual } from "./plan-manual.ts";

/** `isSite`: `live` was observed through a site file, so `ovnha` knows the paths and the commands of the members. */
type About = {
  readonly members: number;
  readonly live: LiveCluster | undefined;
  readonly isSite: boolean;
  readonly timerMs: number | undefined;
  /** The command that diagnoses `live`. */
  readonly doctor: string;
};

const STOP_METHODS = {
  kill: "SIGKILL",
  terminate: "SIGTERM",
  exit: "a graceful exit",
  powerloss: "a power cycle",
} as const;

const MEANINGS = {
  safe: "writes never stop",
  brief: "writes stop for no longer than a failover",
  outage: "writes stop for longer than a failover",
  fatal: "the quorum or acknowledged writes are lost",
  blocked: "the cluster never becomes ready for the next restart",
} as const;

/** The simulation calls the leader m1. People know a member of a real cluster by its name in the site, or by its id. */
export function nameIn(live: LiveCluster | undefined, member: string): string {
  return live?.siteNames[member] ?? live?.ids[member] ?? member;
}

/** Returns the labels with those names: `ovn2 (2b3c at tcp:10.0.0.2:6643)`, or `2b3c at tcp:10.0.0.2:6643`. */
export function labelsForPeople({ labels, siteNames }: LiveCluster): LiveCluster["labels"] {
  const renamed = Object.entries(labels).map(([member, label]) => {
    const where = label.slice(`${member} (`.length, -1);
    return [member, member in siteNames ? `${siteNames[member]} (${where})` : where];
  });
  return Object.fromEntries(renamed);
}

function printLive(terminal: Terminal, live: LiveCluster, timerMs?: number): void {
  const { dim, yellow } = colours(terminal);
  const names = Object.keys(live.ids).map((member) => nameIn(live, member));
  const leader = live.leader === undefined ? "unknown" : nameIn(live, live.leader);
  const isChanged = timerMs !== undefined && timerMs !== live.electionTimerMs;
  const timer = `election timer ${live.electionTimerMs} ms${isChanged ? `, changed to ${timerMs} ms by --timer` : ""}`;
  const inactive = live.inactive.length === 0 ? "" : `${count(live.inactive.length, "inactive member")}; `;
  const about = `${names.join(", ")}; leader ${leader}; ${inactive}${count(live.ghosts, "unresponsive server")}; ${timer}`;
  const database = live.database === undefined ? "" : `; database ${live.database}`;
  print(terminal, `${dim(`cluster/status: ${about}${database}`)}\n`);
  for (const { id, isAlive, why } of isBlocked(live) ? [] : live.withoutStatus) {
    const meaning = isAlive
      ? "The simulation treats this server as running."
      : "The simulation treats this server as down or stale. If it is running, pass its cluster/status output too.";
    print(terminal, `${yellow(`No cluster/status output from ${id}`)}: ${why}. ${meaning}\n`);
  }
  terminal.out("\n");
}

export function printAdvice(terminal: Terminal, found: RestartAdvice, about: About): void {
  const { bold, dim, green, red, yellow } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  const { asked, instead, better, fatalStep } = found;
  const { members, live } = about;
  const isSimulated = asked.word !== "fatal" && asked.word !== "blocked";
  const paint = found.meetsTarget ? green : isSimulated ? yellow : red;
  say(`${bold(found.answer)}\n`);
  if (live !== undefined) printLive(terminal, live, about.timerMs);
  say(`Plan    ${describe(asked, live)}`);
  const word = asked.word === "fatal" ? "FATAL" : asked.word;
  // "safe" and "brief" speak only of writes. They would read as approval of a plan that breaks another part of the rule.
  const isMisleading = !found.meetsTarget && (word === "safe" || word === "brief");
  const meaning = live !== undefined && isBlocked(live) ? "nothing was simulated" : MEANINGS[asked.word];
  say(`Result  ${bold(paint(isMisleading ? "not recommended" : word))}: ${isMisleading ? found.why : meaning}`);
  if (!found.meetsTarget && !isMisleading) say(`Why     ${found.why}`);
  if (fatalStep !== undefined)
    say(`Fatal   restart number ${fatalStep} (${nameIn(live, asked.order[fatalStep - 1] ?? "")})`);
  if (isSimulated && asked.outageMs.max > 0) say(`Writes  ${outage(asked)} (target: ${duration(found.targetMs)})`);
  if (instead === undefined) {
    // The reason can advise a kick, and a status does not tell a lost server from one that is only down.
    if ((live?.ghosts ?? 0) > 0) say(`\n${KICK_ONLY_IF_GONE}`);
    if (live !== undefined) say(`\nTo diagnose the cluster:\n  ${about.doctor}`);
    else say("\nTo watch this plan in a browser, run the command again with --write plan.html.");
    return;
  }
  if (!found.meetsTarget)
    say(`\n${bold("Do this instead")}: ${describe(instead, live)}. ${dim(`Writes ${outage(instead)}.`)}`);
  const kicks =
    instead.kickGhosts || (live?.ghosts ?? 0) > 0 || found.steps[0]?.ovnha[0]?.startsWith("ovnha kick ") === true;
  if (!about.isSite) {
    if (kicks) say(`\n${KICK_ONLY_IF_GONE}`);
    say("\nFollow either the manual procedure or the ovnha commands at the end.");
    printManual(terminal, found.steps, instead.wait);
  }
  if (asked.wipe && instead.wipe) say(`\n${bold("Tip")}: ${keepTheDisks(members)}`);
  if (better !== undefined) {
    const command = about.isSite
      ? ""
      : ` To stop a server that way:\n  $ ${stopCommand("exit", live?.database).replace(/ {2,}#.*/, "")}`;
    const gain =
      better.outageMs.max === 0
        ? "writes never stop"
        : `the longest write outage is ${duration(better.outageMs.max)} instead of ${duration(instead.outageMs.max)}`;
    say(
      `\n${bold("Tip")}: With a graceful exit (--how exit), the leader transfers leadership first, and ${gain}.${command}`,
    );
  }
  if (kicks) say(`\n${KICK_ONLY_IF_GONE}`);
  printCommands(terminal, found.steps);
}

export const KICK_ONLY_IF_GONE =
  "If an unresponsive server is only down or unreachable, bring it back and run `ovnha sim plan` again. Remove its server ID only if the server is permanently gone, because a removed server cannot rejoin with its database file.";

function printCommands(terminal: Terminal, steps: RestartAdvice["steps"]): void {
  const heading = colours(terminal).bold("Procedure with ovnha");
  print(terminal, `\n${heading}\nEach command first checks that the quorum is kept. Add --dry-run to preview it.\n`);
  for (const { number, ovnha } of steps)
    for (const [i, line] of ovnha.entries()) terminal.out(`${i === 0 ? numbered(number) : "    "} ${line}\n`);
}

const numbered = (number: number): string => `${String(number).padStart(3)}.`;

/** What a wipe costs even if everything goes well. */
function keepTheDisks(members: number): string {
  const configured = members + 1;
  const needed = Math.floor(configured / 2) + 1;
  const spare = members - needed;
  return `Keep the disks if you can, so that server IDs do not change. Until a wiped member's old ID is removed, the quorum is ${needed} of ${configured} with ${count(members, "server")} running, so the cluster tolerates ${spare <= 0 ? "no failures" : count(spare, "failure")}. If you must wipe a disk, remove the member first with \`ovnha leave\`.`;
}

function describe({ order, how, wait, wipe, kick, kickGhosts }: PlanVariant, live: LiveCluster | undefined): string {
  const gate =
    typeof wait === "number"
      ? `${duration(wait)} apart`
      : wait === "healthy"
        ? "waiting for a healthy cluster before each restart"
        : "waiting for each member to reconnect";
  const oldId = kick ? "and remove its old server ID after it has rejoined" : "without removing its old server ID";
  const disk = wipe ? `. Wipe each member's disk during its restart, ${oldId}` : "";
  return `${kickGhosts ? "Remove the stale server IDs, then restart " : "Restart "}${order.map((member) => nameIn(live, member)).join(", ")} with ${STOP_METHODS[how]}, ${gate}${disk}`;
}

/** Returns what happens to writes, without the subject of the sentence. */
function outage({ outageMs }: PlanVariant): string {
  return outageMs.max === 0
    ? "never stop"
    : `stop for ${duration(outageMs.p50)} (median), ${duration(outageMs.max)} at worst`;
}
