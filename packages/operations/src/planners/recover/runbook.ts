/** What to do in an emergency, on paper: numbered steps with the real ids and paths, those that only read first. */
import {
  assess,
  type Command,
  filePodByHand,
  HERE,
  type Observation,
  type Site,
  type Verdict,
  weightOf,
} from "@ovnha/cluster/core";
import { type RenderFormat, stepLines, styleOf } from "../../plan/render.ts";
import { pathsOf, runAt } from "../../plan/site.ts";
import { type Step, step } from "../../plan/step.ts";
import type { StepId } from "../../plan/step-id.ts";
import { statusLook } from "../../steps/looks.ts";
import { planRecovery, type RecoveryFacts, type RecoveryOptions } from "./plan.ts";

export type RunbookSection = {
  readonly title: string;
  readonly notes: readonly string[];
  readonly steps: readonly (Step & { readonly number: number })[];
};

export type Runbook = {
  readonly title: string;
  readonly atMs: number;
  readonly health: Verdict["health"];
  readonly summary: readonly string[];
  readonly sections: readonly RunbookSection[];
};

/** Makes a runbook: commands that show the state, and then every step of the plan that `planRecovery` makes. */
export function runbook(site: Site, facts: RecoveryFacts, options: RecoveryOptions = {}): Runbook {
  const { observation, history } = facts;
  const verdict = assess(observation, { expected: site.expected, history });
  const { problems, actions, losses, questions, steps } = planRecovery(site, facts, options);
  let number = 0;
  const section = (title: string, notes: readonly string[], own: readonly Step[]): RunbookSection[] =>
    notes.length + own.length === 0 ? [] : [{ title, notes, steps: own.map((one) => ({ ...one, number: ++number })) }];
  const about = [
    ...problems.map((text) => `wrong: ${text}`),
    ...actions.map((text) => `plan: ${text}`),
    ...losses.map((text) => `loses: ${text}`),
  ];
  const pods = site.members.flatMap(({ name, host }, index) => {
    const commands = steps.length === 0 ? undefined : filePodByHand(host, index + 1);
    return commands === undefined ? [] : [{ name, ...commands }];
  });
  const sections = [
    ...section(
      "Reach the files",
      pods.length === 0 ? [] : ["Run each command that begins with the name of a member in that member's shell."],
      pods.map(({ name, start, enter }) =>
        byYou(`pod.${name}`, `Start a pod with the folders of ${name}, and open a shell in it`, [start, enter]),
      ),
    ),
    ...section(
      "Read the state",
      ["These commands change nothing. Keep what they print."],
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
      "Remove the pods that reach the files",
      [],
      pods.map(({ name, remove }) => byYou(`remove.${name}`, `Remove the one on ${name}`, [remove])),
    ),
    ...section(
      "Left for you",
      questions.map(({ text, remedy }) => `${text}; ${remedy}`),
      [],
    ),
  ];
  const { atMs, health } = verdict;
  return { title: titleOf(verdict), atMs, health, summary: summaryOf(verdict), sections };
}

function byYou(id: StepId, title: string, commands: readonly Command[]): Step {
  return step({ id, phase: "look", title, do: commands.map((command) => runAt(HERE, command)), acts: false });
}

function titleOf({ health, databases }: Verdict): string {
  const wrong = databases
    .filter((one) => one.health !== "ok" && one.health !== "not-applicable")
    .map(({ database }) => database);
  return wrong.length === 0 ? "Nothing is wrong" : `Runbook for ${wrong.join(" and ")}: ${health}`;
}

function summaryOf({ databases }: Verdict): string[] {
  return databases.map(({ database, health, quorum, leader, findings }) => {
    const codes = findings.filter((finding) => weightOf(finding) !== "info").map(({ code }) => code);
    return `${database}: ${health}; quorum ${quorum.state}: ${quorum.live} of ${quorum.configured} live, ${quorum.needed} needed; leader ${leader?.member ?? leader?.short ?? "unknown"}${codes.length > 0 ? `; ${codes.join(", ")}` : ""}`;
  });
}

/** Every member of every database in every possible way. */
function lookSteps(site: Site, verdict: Verdict, observation: Observation): Step[] {
  const steps: Step[] = [];
  const look = (id: StepId, title: string, action: ReturnType<typeof runAt>): Step =>
    step({ id, phase: "look", title, do: [{ ...action, mayFail: true }], acts: false });
  for (const { database, health } of verdict.databases) {
    if (health === "not-applicable") continue;
    for (const { member } of observation.databases.find((one) => one.database === database)?.members ?? []) {
      const { remote, logFile, toolPrefix } = pathsOf(site, member, database);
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
      steps.push(look(`row.${member}`, `Ask ${member} for its row of ${database}`, ask));
      if (health === "ok") continue;
      const log = runAt(member, ["tail", "-n", "50", logFile]);
      steps.push(look(`log.${member}`, `Read the end of ${member}'s log`, log));
    }
  }
  return steps;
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
    for (const one of steps) lines.push(...stepLines(style, one.number, one));
  }
  return `${lines.join("\n").trimEnd()}\n`;
}
