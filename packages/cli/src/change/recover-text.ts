/** What `ovnha recover` prints before its question and at its end. */
import type { Site } from "@ovnha/cluster";
import type { PlanFinding, RecoveryPlan, Result } from "@ovnha/operations";
import { isHalfDone, rehearsalText } from "@ovnha/operations/core";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { stoppedInVain } from "./recover-journal.ts";
import { count, duration, print } from "../terminal/text.ts";

/** At most ten lines: two each for problems, actions and losses, and one each for clients, questions and the time. */
export function printSummary(terminal: Terminal, plan: RecoveryPlan): void {
  const { problems, actions, losses, questions, blockers, steps } = plan;
  const { bold } = colours(terminal);
  const say = (label: string, lines: readonly string[]): void => {
    for (const [index, line] of lines.entries())
      print(terminal, `${bold((index === 0 ? label : "").padEnd(7))}${line}\n`);
  };
  if (plan.isDone) {
    print(terminal, `Nothing to recover in ${plan.databases.join(" and ")}.\n`);
    const notes = plan.warnings.slice(0, 8).map(({ text }) => text);
    return say("Note", notes.length === 0 ? [] : [...notes, '"ovnha doctor" has the remedies']);
  }
  say("Wrong", problems);
  if (blockers.length > 0) return print(terminal, "Nothing was changed.\n");
  const more = steps.filter(({ id }) => id === "reset" || (id === "thaw" && actions.length === 0));
  say("Plan", [...actions, ...more.map(({ title }) => `then ${title.replace(/^./, (first) => first.toLowerCase())}`)]);
  say("Loses", losses.length > 0 ? losses : ["nothing"]);
  if (questions.length > 0) say("Leaves", [`${count(questions.length, "problem")} for you, listed at the end`]);
  say("Takes", [`about ${duration(Math.ceil(plan.estimatedMs / 10_000 || 1) * 10_000)}; ${rehearsalText(plan)}`]);
}

/** `command`: how to run the recovery again. */
export function printQuestions(terminal: Terminal, questions: readonly PlanFinding[], command: string): void {
  if (questions.length === 0) return;
  terminal.out("\nLeft for you:\n");
  for (const { text, remedy } of questions)
    print(terminal, `  ${text}\n${remedy === undefined ? "" : `    → ${remedy}\n`}`);
  terminal.out(`Then run:\n  ${command}\n`);
}

/** `isTakenBack`: the plan has failed, and was undone automatically. */
export function printEnd(
  terminal: Terminal,
  plan: RecoveryPlan,
  site: Site,
  result: Result,
  { command, isTakenBack }: { readonly command: string; readonly isTakenBack: boolean },
): void {
  const say = (text: string): void => print(terminal, `${text}\n`);
  if (result.outcome === "undone") return say("Undone. Servers that were started with their own files keep running.");
  for (const note of result.notes) say(note);
  if (result.outcome === "stopped") {
    const step = plan.steps.find(({ id }) => id === result.step);
    say(`Stopped at "${step?.title}": ${result.reason.replace(`${step?.title}: `, "")}`);
    for (const database of stoppedInVain(plan, result.state))
      say(
        isTakenBack
          ? `The plan was undone, so that the servers of ${database} run again.`
          : `The servers of ${database} were stopped for the rebuild. To start them, run "${command} --db ${database}".`,
      );
    if (isHalfDone(plan, result.state) && result.state.steps.get("place") === "done")
      say(
        `The new files are in place. If "ovnha status" shows a leader of the new cluster, do not undo: run "ovnha gate --release", and then a new recovery. Otherwise stop all servers, and run "${command} --undo --accept lose-writes" first.`,
      );
    else if (isHalfDone(plan, result.state))
      say(
        `The rebuild is half done. If a server has changed or made a file meanwhile, stop it, and run "${command} --undo" first. If a host is lost for good, take it out of the site file, run "ovnha gate --release", and give ${plan.workFolder}/*.standalone.db to "ovnha restore".`,
      );
    // Otherwise an undo is not offered: it cannot bring the service back.
    const own = result.remedy.replace(/, then (resume|continue).*$/, "");
    const remedy = own === "solve the problem" ? "ovnha doctor shows the cause" : own;
    return printQuestions(terminal, [...plan.questions, { code: "NOT_HEALTHY", text: remedy }], command);
  }
  if (plan.steps.some(({ phase }) => phase === "move away"))
    say(`Old files are kept in ovnha-restore-${plan.id}/old beside the databases.`);
  if (plan.rebuilt.some((database) => site.expected?.clusterIds?.[database] !== undefined))
    say("Write the new ids, which ovnha status shows, as expected.clusterIds into the site file.");
  if (plan.questions.length === 0) say("Recovered.");
  printQuestions(terminal, plan.questions, command);
  if (plan.rebuilt.length > 0 && plan.questions.length === 0)
    terminal.out(
      `Take a backup of the new cluster now:\n  ${command.replace("recover", "backup take")}${site.backups === undefined ? " --into ." : ""}\n`,
    );
}
