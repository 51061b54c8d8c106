/** How `ovnha sim plan` prints its advice. */
import { type LiveCluster, type PlanVariant, type RestartAdvice, stopCommand } from "@ovnha/simulator/core";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print } from "../terminal/text.ts";

/** `isSite`: `live` was observed through a site file, so `ovnha` knows the paths and the commands of the members. */
type About = {
  readonly members: number;
  readonly live: LiveCluster | undefined;
  readonly isSite: boolean;
  readonly timerMs: number | undefined;
};

const MEANINGS = {
  safe: "writes never stop",
  brief: "writes stop for no longer than a fail-over",
  outage: "writes stop for longer than a fail-over",
  fatal: "the quorum or acknowledged writes are lost",
  blocked: "the cluster never becomes ready for the next restart",
} as const;

/** The simulation calls the leader m1. People know a member of a real cluster by its name in the site, or by its id. */
export function nameIn(live: LiveCluster | undefined, member: string): string {
  return live?.siteNames?.[member] ?? live?.ids[member] ?? member;
}

/** Returns the labels with those names: `ovn2 (2b3c at tcp:10.0.0.2:6643)`, or `2b3c at tcp:10.0.0.2:6643`. */
export function labelsForPeople({ labels, siteNames = {} }: LiveCluster): LiveCluster["labels"] {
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
  const timer = `timer ${live.electionTimerMs} ms${isChanged ? `, changed to ${timerMs} ms by --timer` : ""}`;
  const about = `${names.join(", ")}; leader ${leader}; ${count(live.ghosts, "silent id")}; ${timer}`;
  print(terminal, `${dim(`cluster/status: ${about}`)}\n`);
  for (const { id, isAlive, why } of live.withoutStatus) {
    const meaning = isAlive
      ? "it counts as running"
      : "it counts as down, or as an id that no server has; if it runs, give its status too";
    print(terminal, `${yellow("no status")}     ${id}: ${why}; ${meaning}\n`);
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
  say(`${bold(found.answer ?? "")}\n`);
  if (live !== undefined) printLive(terminal, live, about.timerMs);
  say(`Plan    ${describe(asked, live)}`);
  const word = asked.word === "fatal" ? "FATAL" : asked.word;
  // "safe" and "brief" speak only of writes. They would read as approval of a plan that breaks another part of the rule.
  const isMisleading = !found.meetsTarget && (word === "safe" || word === "brief");
  say(`Result  ${bold(paint(isMisleading ? "not good" : word))}: ${isMisleading ? found.why : MEANINGS[asked.word]}`);
  const hasCommands = found.steps.every(({ ovnha = [] }) => ovnha.length > 0);
  if ((!found.meetsTarget || !hasCommands) && !isMisleading) say(`Why     ${found.why}`);
  if (fatalStep !== undefined)
    say(`Fatal   restart number ${fatalStep} (${nameIn(live, asked.order[fatalStep - 1] ?? "")})`);
  if (isSimulated && asked.outageMs.max > 0) say(`Writes  ${outage(asked)}; acceptable: ${duration(found.targetMs)}`);
  if (instead === undefined) {
    // The reason can advise a kick, and a status does not tell a lost server from one that is only down.
    if ((live?.ghosts ?? 0) > 0) say(`\n${KICK_ONLY_IF_GONE}`);
    return;
  }
  say(
    found.meetsTarget
      ? `\n${bold("Do this")}`
      : `\n${bold("Do this instead")}: ${describe(instead, live)} ${dim(`(writes ${outage(instead)})`)}`,
  );
  if (instead.kickGhosts || found.steps[0]?.ovnha?.[0]?.startsWith("ovnha kick ")) say(KICK_ONLY_IF_GONE);
  if (hasCommands) printCommands(terminal, found.steps);
  else say("ovnha restart and ovnha replace refuse this, because no majority would remain. Add members first.");
  if (!about.isSite || !hasCommands) {
    say(`\n${bold("Or by hand")}, with your paths in place of those of the Debian packages`);
    printByHand(terminal, found.steps);
  }
  if (asked.wipe && instead.wipe) say(`\n${bold("Better")}: ${keepTheDisks(members)}`);
  if (better !== undefined) {
    const command = about.isSite ? "" : `:\n  $ ${stopCommand("exit", live?.database).replace(/ {2,}#.*/, "")}`;
    const gain =
      better.outageMs.max === 0
        ? "writes never stop"
        : `the worst case is ${duration(better.outageMs.max)} instead of ${duration(instead.outageMs.max)}`;
    say(`\n${bold("Better")}: let a leader transfer its leadership first (--how exit); then ${gain}${command}`);
  }
}

const KICK_ONLY_IF_GONE =
  "If a silent server is only down or cut off, bring it back and plan again. Kick it only if it is gone for good, because it cannot return with its files.";

function printCommands(terminal: Terminal, steps: RestartAdvice["steps"]): void {
  for (const { number, ovnha = [] } of steps)
    for (const [i, line] of ovnha.entries()) terminal.out(`${i === 0 ? numbered(number) : "    "} ${line}\n`);
  print(terminal, "Each command first checks that the quorum stays; --dry-run only prints its plan.\n");
}

const numbered = (number: number): string => `${String(number).padStart(3)}.`;

/** A gate that all steps have in common is printed once. */
function printByHand(terminal: Terminal, steps: RestartAdvice["steps"]): void {
  let printed = "";
  for (const { number, gate, gateWithinMs, backOut, manual = [] } of steps) {
    const next = gate.join("\n");
    if (next !== printed && next !== "") {
      const isCommon = steps.filter((each) => each.gate.join("\n") === next).length > 1;
      const giveUp = isCommon
        ? "restart no other member; bring back the one that is missing, and check its log"
        : backOut;
      print(
        terminal,
        `before ${isCommon ? "each" : `step ${number}`}:\n${gate.map((line) => `    - ${line}\n`).join("")}    give up after ${duration(gateWithinMs)}: ${giveUp}\n`,
      );
    }
    printed = next;
    let placed = "";
    for (const { place, kind, text, notes } of manual) {
      if (place !== placed) print(terminal, `${placed === "" ? numbered(number) : "    "} ${place}:\n`);
      placed = place;
      for (const note of notes) terminal.out(`     # ${note}\n`);
      // A command has a line of its own and is never broken, so that it can be copied. Words become a comment.
      terminal.out(`     ${kind === "command" ? "" : "# now "}${text}\n`);
    }
  }
}

/** What a wipe costs even if everything goes well. */
function keepTheDisks(members: number): string {
  const configured = members + 1;
  const needed = Math.floor(configured / 2) + 1;
  const spare = members - needed;
  return `keep the disks; then no id changes and no kick is necessary. Between a join and its kick, ${configured} ids are configured, ${needed} are needed and ${members} servers run: ${spare === 0 ? "none" : spare} may fail. If a disk must go, let the member leave first (ovnha leave)`;
}

function describe({ order, how, wait, wipe, kick, kickGhosts }: PlanVariant, live: LiveCluster | undefined): string {
  const gate =
    typeof wait === "number"
      ? `${duration(wait)} apart`
      : wait === "healthy"
        ? "each when the whole cluster is healthy"
        : "each when the last one is connected";
  const disk = wipe ? (kick ? ", disks wiped, old ids kicked" : ", disks wiped") : "";
  return `${kickGhosts ? "kick the silent ids, then restart " : ""}${order.map((member) => nameIn(live, member)).join(", ")} by ${how}, ${gate}${disk}`;
}

/** Returns what happens to writes, without the subject of the sentence. */
function outage({ outageMs }: PlanVariant): string {
  return outageMs.max === 0
    ? "never stop"
    : `stop for ${duration(outageMs.p50)} in the median, and ${duration(outageMs.max)} at worst`;
}
