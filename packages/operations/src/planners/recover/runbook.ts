/** What to do in an emergency, on paper: numbered steps with the real ids and paths, those that only read first. */
import { type AdvisedCommand, assess, type Observation, type Verdict } from "@ovnha/cluster/core";
import { type Command, filePodByHand, HERE, type Site, weightOf } from "@ovnha/cluster/internal/core";
import { adviceOf, renderAdvice, withObservedMembers, worstHealth } from "@ovnha/cluster/internal";
import { checkTasks } from "../check-advice.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import { type RenderFormat, stepLines, styleOf } from "../../plan/render.ts";
import { keyOfDatabase, memberOf, pathsOf, runAt } from "../../plan/site.ts";
import { hasOnlyAddresses } from "../../plan/site-file-advice.ts";
import { type Step, step } from "../../plan/step.ts";
import type { StepId } from "../../plan/step-id.ts";
import { statusLook } from "../../steps/looks.ts";
import { uncheckedLosses } from "./lost-content.ts";
import { needsRepair } from "./other-databases.ts";
import { planRecovery, type RecoveryFacts, type RecoveryOptions } from "./plan.ts";
import { type Execs, WithKubectl } from "./with-kubectl.ts";
import { raftMembersOf } from "../../survey/raft-members.ts";

export type RunbookSection = {
  readonly title: string;
  readonly notes: readonly string[];
  /** `lines`: what to type instead of the actions, where every member is reached with kubectl. */
  readonly steps: readonly (Step & { readonly number: number; readonly lines?: readonly string[] })[];
};

export type Runbook = {
  readonly title: string;
  readonly atMs: number;
  readonly health: Verdict["health"];
  readonly summary: readonly string[];
  readonly sections: readonly RunbookSection[];
};

type RunbookOptions = RecoveryOptions & {
  /** The blockers that `rehearseInSurvey` has found in the plan. The runbook then lists them instead of the plan's steps. */
  readonly refusals?: readonly PlanFinding[] | undefined;
  /** Returns the line for a command in a remedy, for example with the options that select the site. */
  readonly commandLine?: ((command: AdvisedCommand) => string) | undefined;
};

const IN_SHELLS = ["If a command is prefixed with a member's name, run it in that member's shell."];
const ON_THIS_MACHINE = [
  "Run all commands on this machine, in bash, one at a time.",
  "If a command fails and is not read-only, do not continue.",
  "Skip the pod on any node that is powered off.",
];

/** Makes a runbook: commands that show the state, and then every step of the plan that `planRecovery` makes. */
export function runbook(site: Site, facts: RecoveryFacts, options: RunbookOptions = {}): Runbook {
  return runbookForMembers(withObservedMembers(site, facts.observation), facts, options);
}

function runbookForMembers(site: Site, facts: RecoveryFacts, options: RunbookOptions): Runbook {
  const { observation, history } = facts;
  const verdict = assess(observation, { expected: site.expected, history });
  const plan = planRecovery(site, facts, options);
  // An operator can run the commands that ovnha lacks, but a new pod is no safer when an operator asks for it.
  const refusals = (options.refusals ?? plan.blockers).filter(
    ({ code, text }) =>
      (code !== "NO_COMMANDS" || site.profile.pods?.onlyRestarts === true) &&
      !plan.questions.some((question) => question.text === text),
  );
  const { problems, actions, losses, questions, steps } =
    refusals.length === 0
      ? plan
      : { ...plan, actions: [], losses: [], steps: [], questions: [...plan.questions, ...refusals] };
  const about = [
    ...problems.map((text) => `problem: ${text}`),
    ...actions.map((text) => `plan: ${text}`),
    ...losses.map((text) => `loses: ${text}`),
  ];
  const pods = site.members.flatMap(({ name, host }, index) => {
    const commands = steps.length === 0 ? undefined : filePodByHand(host, index + 1);
    return commands === undefined ? [] : [{ name, ...commands }];
  });
  const byKubectl = pods.length === site.members.length ? new WithKubectl(execsOf(site, pods), steps) : undefined;
  let number = 0;
  const numbered = (one: Step): RunbookSection["steps"][number] => ({
    ...(byKubectl?.translate(one) ?? one),
    number: ++number,
  });
  const section = (title: string, notes: readonly string[], own: readonly Step[]): RunbookSection[] =>
    notes.length + own.length === 0 ? [] : [{ title, notes, steps: own.map(numbered) }];
  const unchecked = plan.isDone ? uncheckedLosses(facts) : [];
  const sections = [
    ...section(
      "Get access to the database files",
      pods.length === 0 ? [] : byKubectl === undefined ? IN_SHELLS : ON_THIS_MACHINE,
      pods.map(({ name, start, wait, enter }) =>
        byKubectl === undefined
          ? byYou(`pod.${name}`, `Start a helper pod that mounts the directories of ${name}, and open a shell in it`, [
              start,
              wait,
              enter,
            ])
          : byYou(`pod.${name}`, `Start a helper pod that mounts the directories of ${name}`, [start, wait]),
      ),
    ),
    ...section(
      "Record the current state",
      ["These commands are read-only. Save their output."],
      lookSteps(site, verdict, observation),
    ),
    ...section(
      "Recover",
      about,
      steps.filter(({ phase }) => phase !== "prove"),
    ),
    ...section(
      "Check that everything works",
      [],
      steps.filter(({ phase }) => phase === "prove"),
    ),
    ...section(
      "Remove the helper pods",
      [],
      pods.map(({ name, remove }) => byYou(`remove.${name}`, `Remove the helper pod on ${name}`, [remove])),
    ),
    ...section(
      "Needs manual action",
      checkTasks([...questions, ...unchecked], { site, observation, history }).map((task) =>
        task.remedy === undefined
          ? task.text
          : `${task.text}. Remedy: ${renderAdvice(adviceOf(task), options.commandLine)}`,
      ),
      [],
    ),
  ];
  const broken = facts.otherDatabases?.verdict.databases.filter(needsRepair) ?? [];
  const databases = [...verdict.databases, ...broken];
  const whole = { ...verdict, databases, health: worstHealth(databases.map(({ health }) => health)) };
  // With only client addresses, a plan asks for host access even on a healthy site.
  const title = titleOf(whole, (plan.isDone || hasOnlyAddresses(site)) && unchecked.length === 0);
  return { title, atMs: whole.atMs, health: whole.health, summary: summaryOf(whole), sections };
}

/** A database pod that is found by its node changes its name. The pod with the files has its sockets too. */
function execsOf({ members }: Site, pods: readonly { readonly name: string; readonly exec: Command }[]): Execs {
  return new Map(
    pods.map(({ name, exec }) => {
      const tools = members.find((member) => member.name === name)?.tools;
      const [program, ...words] = exec;
      const own = tools?.kind === "pod" && tools.pod !== undefined ? tools : undefined;
      const container = own?.container === undefined ? [] : [`--container=${own.container}`];
      return [
        name,
        { files: exec, tools: own ? [program, ...words.slice(0, -1), `pod/${own.pod}`, ...container] : exec },
      ];
    }),
  );
}

function byYou(id: StepId, title: string, commands: readonly Command[]): Step {
  return step({ id, phase: "look", title, do: commands.map((command) => runAt(HERE, command)), acts: false });
}

function titleOf({ health, databases }: Verdict, isDone: boolean): string {
  const wrong = databases
    .filter((one) => one.health !== "ok" && one.health !== "not-applicable")
    .map(({ database }) => database);
  if (wrong.length > 0) return `Runbook for ${wrong.join(" and ")}: ${health}`;
  return isDone ? "No problems found" : "The databases work, but see the steps below";
}

function summaryOf({ databases }: Verdict): string[] {
  return databases.map(({ database, health, quorum, leader, findings }) => {
    const codes = [...new Set(findings.filter((finding) => weightOf(finding) !== "info").map(({ code }) => code))];
    const votes =
      quorum.configured === 0 ? "" : ` (${quorum.live} of ${quorum.configured} up, ${quorum.needed} needed)`;
    return (
      `${database}: ${health}; quorum: ${quorum.state}${votes}; leader: ` +
      `${leader?.member ?? leader?.short ?? "unknown"}${codes.length > 0 ? `; ${codes.join(", ")}` : ""}`
    );
  });
}

/** Every member of every database in every possible way. */
function lookSteps(site: Site, verdict: Verdict, observation: Observation): Step[] {
  const steps: Step[] = [];
  const look = (id: StepId, title: string, action: ReturnType<typeof runAt>): Step =>
    step({ id, phase: "look", title, do: [{ ...action, mayFail: true }], acts: false });
  for (const { database, health } of verdict.databases) {
    if (health === "not-applicable") continue;
    for (const { member } of observation.databases.filter((one) => one.database === database).flatMap(raftMembersOf)) {
      const { logFile, toolPrefix, ...paths } = pathsOf(site, member, database);
      const remote = socketInPod(site, member, database) ?? paths.remote;
      const query = JSON.stringify([
        "_Server",
        {
          op: "select",
          table: "Database",
          where: [["name", "==", database]],
          columns: ["name", "connected", "leader", "cid", "sid", "index"],
        },
      ]);
      steps.push(statusLook(site, member, database));
      const ask = remote.startsWith("unix:")
        ? runAt(member, [...toolPrefix, "ovsdb-client", "query", remote, query], { tools: true })
        : runAt("here", ["ovsdb-client", "query", remote, query]);
      steps.push(look(`row.${member}`, `Query the _Server database on ${member} for the state of ${database}`, ask));
      if (health === "ok") continue;
      const log = runAt(member, ["tail", "-n", "50", logFile]);
      steps.push(look(`log.${member}`, `Read the end of ${member}'s log`, log));
    }
  }
  return steps;
}

/** A person with only kubectl has no ovsdb-client, and may not reach the network of the nodes. */
function socketInPod(site: Site, name: string, database: string): string | undefined {
  const [member, key] = [memberOf(site, name), keyOfDatabase(database)];
  return member?.tools.kind === "pod" && key !== undefined ? `unix:${member.databases[key].clientSocket}` : undefined;
}

/** Renders a runbook; the text ends with a line feed. */
export function renderRunbook(book: Runbook, format: RenderFormat = "text"): string {
  if (format === "json") return `${JSON.stringify(book, undefined, 2)}\n`;
  const style = styleOf(format);
  const lines = [
    style.heading(book.title, 1),
    "",
    new Date(book.atMs).toISOString(),
    "",
    ...book.summary.map(style.fact),
  ];
  for (const { title, notes, steps } of book.sections) {
    lines.push("", style.heading(title, 2), "", ...notes.map(style.fact));
    if (notes.length > 0) lines.push("");
    for (const one of steps) lines.push(...stepLines(style, one.number, one, { lines: one.lines }));
  }
  return `${lines.join("\n").trimEnd()}\n`;
}
