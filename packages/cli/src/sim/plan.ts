/** `ovnha sim plan`: judges a rolling restart, and finds the smallest change that makes it safe. */
import type { Command } from "commander";
import { type LiveCluster, planWait } from "@ovnha/simulator/core";
import { isBlocked, whatIf } from "@ovnha/simulator/internal/core";
import type { CommandContext } from "../command.ts";
import { integer, list, option, time } from "../terminal/arguments.ts";
import { type KubernetesFlags, placeIn } from "../site/kubernetes.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { checkWritable, writeOutput } from "./output-file.ts";
import { printJson } from "../terminal/json.ts";
import { breathe } from "../terminal/progress.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import type { PlanOptions, Question } from "./plan-options.ts";
import { labelsForPeople, printAdvice } from "./plan-text.ts";
import { readWait, release } from "./scenario.ts";

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[members...]", "members in restart order (default: all, leader last)")
    .option("--members <n>", "cluster size (default: 3)", integer(1, 9))
    .option("--timer <time>", "election timer (default: 1s)", time)
    .option("--how <way>", "kill, terminate, exit or powerloss", "terminate")
    .addOption(option("--down <times>", "downtime plus catch-up; lists give a table", list(time), "40s"))
    .addOption(option("--wait <times>", "between stops: TIME, healthy or joined", list(readWait), "healthy"))
    .option("--wipe", "each member loses its disk and rejoins")
    .option("--kick", "with --wipe: remove the old server IDs")
    .option("--ghosts <n>", "number of stale server IDs", integer(0, 9))
    .option("--ovs <version>", "Open vSwitch version", release, "3.7.1")
    .option("--target <time>", "longest acceptable write outage", time)
    .option("--seeds <n>", "simulated runs per plan", integer(1, 10_000), 30)
    .option("--status [files...]", "model your cluster, or saved cluster/status output")
    .option("--db <name>", "with --status FILE: nb or sb (default: the worse)")
    .option("--write <file>", "write a scenario (.yaml), page (.html) or table (.svg)")
    .option("--json", "print JSON")
    .action(async (order: readonly string[], options: PlanOptions & KubernetesFlags) => {
      await checkWritable("--write", options.write);
      if (options.db !== undefined && !Array.isArray(options.status))
        throw new UsageError("--db requires --status FILE; add --status FILE, or omit --db");
      const live = options.status === undefined ? undefined : await readLive(options.status, options, terminal);
      const question = questionOf(order, options, live);
      const isTable = options.down.length > 1 || options.wait.length > 1;
      // A cluster that needs a repair gets the same refusal for every cell.
      if (!isTable || isBlocked(question)) return end(await judge(question, live, options, terminal));
      const { printMap } = await import("./plan-table.ts");
      end(await printMap(question, live, options, terminal));
    });
}

function questionOf(order: readonly string[], options: PlanOptions, live: LiveCluster | undefined): Question {
  const members = agreed("--members", options.members, live?.members);
  const ghosts = agreed("--ghosts", options.ghosts, live?.ghosts);
  return {
    ...live,
    members,
    ghosts,
    electionTimerMs: options.timer ?? live?.electionTimerMs,
    // `ovnha sim plan m2,m3` is understood too.
    order:
      order.length === 0 ? undefined : order.flatMap((names) => names.split(",")).map((name) => memberOf(name, live)),
    how: options.how,
    downMs: options.down[0],
    wait: options.wait[0],
    wipe: options.wipe,
    kick: options.kick,
    profile: options.ovs,
    targetMs: options.target,
    seeds: options.seeds,
  };
}

/** An option must not contradict what the members report. */
function agreed(option: string, given: number | undefined, reported: number | undefined): number | undefined {
  if (given === undefined || reported === undefined || given === reported) return given ?? reported;
  throw new UsageError(
    `${option} ${given} conflicts with cluster/status, which shows ${reported}; omit ${option} or --status`,
  );
}

/** Members can also be named as in the site file, or by the beginning of their server ids. */
function memberOf(name: string, live: LiveCluster | undefined): string {
  const inSite = Object.entries(live?.siteNames ?? {});
  const [named] = inSite.find(([, each]) => each === name) ?? [];
  if (named !== undefined) return named;
  // In the simulation, this name would stand for another member than in the site file.
  if ([name, inSite[0]?.[1] ?? ""].every((each) => /^m\d+$/.test(each)))
    throw new UsageError(
      `${name} is not a member, or is not responding; use one of ${inSite.map(([, each]) => each).join(", ")}`,
    );
  const isId = /^[0-9a-f]{4}/.test(name);
  const found = Object.entries(live?.ids ?? {}).find(([, id]) => isId && (id.startsWith(name) || name.startsWith(id)));
  return found?.[0] ?? name;
}

async function readLive(
  files: true | readonly string[],
  flags: PlanOptions & KubernetesFlags,
  terminal: Terminal,
): Promise<LiveCluster> {
  const { liveOfFiles, liveOfSite } = await import("./live.ts");
  return files === true ? liveOfSite(terminal, flags) : liveOfFiles(terminal, files, flags.db);
}

async function judge(
  question: Question,
  live: LiveCluster | undefined,
  options: PlanOptions & KubernetesFlags,
  terminal: Terminal,
): Promise<number> {
  if (options.write !== undefined && isBlocked(question))
    print(
      { ...terminal, out: terminal.err },
      `ovnha: ${options.write} was not written, because nothing was simulated\n`,
    );
  else if (options.write !== undefined) {
    const { simulatorPage } = await import("@ovnha/simulator/core");
    const { formatScenario } = await import("@ovnha/simulator/internal/core");
    const scenario = whatIf(question);
    writeOutput(
      options.write,
      options.write.endsWith(".html") ? simulatorPage({ scenario }) : formatScenario(scenario),
    );
  }
  const { signal } = terminal;
  terminal.progress.show("simulating restarts …");
  const labels = live === undefined || options.json === true ? question.labels : labelsForPeople(live);
  const advice = await planWait({ ...question, labels, signal, breathe }).finally(terminal.progress.clear);
  // Without these options, the commands would reach another cluster than the one that was asked.
  const place = siteArguments(placeIn(options) ?? {});
  const steps = advice.steps.map((step) => ({ ...step, ovnha: step.ovnha.map((line) => `${line}${place}`) }));
  const found = { ...advice, steps };
  if (options.json === true) printJson(terminal, { ...(live === undefined ? {} : { live }), ...found });
  else {
    const isSite = options.status === true;
    const files = typeof options.status === "object" ? options.status : [];
    const doctor = `ovnha doctor${isSite ? place : files.map((file) => ` ${quoted(file)}`).join("")}`;
    printAdvice(terminal, found, { members: question.members ?? 3, live, isSite, timerMs: options.timer, doctor });
  }
  if (signal.aborted) return EXIT.interrupted;
  if (found.asked.word === "fatal") return EXIT.critical;
  return found.meetsTarget ? EXIT.good : EXIT.warning;
}
