/** Executes each answer that `recover` prints, on a copy of the site. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../src/plan/plan.ts";
import type { DataAnswer, DataChoice } from "../../src/steps/decision.ts";
import type { Checks } from "./checks.ts";
import { Machine } from "./commands.ts";
import { type Copy, describeCopy } from "./copies.ts";
import { execute, type Progress } from "./execution.ts";
import { FORMER_HOST, rowsOf, type World } from "./world.ts";

/** Southbound also waits with one of these codes, if a host that is down blocks the repair of Northbound. */
export function isAboutData({ code, text }: PlanFinding): boolean {
  return ["SECOND_CLUSTER", "NEWER_FILE", "AMBIGUOUS"].includes(code) && !text.includes("must wait");
}

/** What an answer has led to. `kept` is undefined if something else, such as a host that is down, blocks the repair. */
export type Answered = { readonly answer: DataAnswer; readonly kept: Copy | undefined };

/** Gives one answer, and carries out its plan. Afterwards the site must serve the data that the answer has described. */
export async function giveAnswer(
  world: World,
  checks: Checks,
  machine: Machine,
  { database }: DataChoice,
  answer: DataAnswer,
  until: Progress = "the end",
): Promise<Answered> {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database)!;
  const command = `--keep ${answer.keep.join(" --keep ")} (${answer.place})`;
  const { plan, clustersToAccept } = await machine.planRecovery(answer.keep);
  const open = [...plan.blockers, ...plan.questions];
  // ovnha never changes a member whose cluster has nothing in common with the site's.
  const needsHelp = needsOtherHelp(world) || open.some(({ code }) => code === "NOT_THE_MEMBER");
  if (plan.choice !== undefined || (open.some(isAboutData) && !needsHelp))
    checks.report("an answer leads to another question", `${command}: ${open.map(({ text }) => text).join("\n")}`);
  else if (open.some((question) => !isWithoutSouthbound(question)) && !needsHelp)
    checks.report("an answer does not repair the site", `${command}: ${open.map(({ text }) => text).join("\n")}`);
  if (open.length > 0) return { answer, kept: undefined };

  const outcomes = checks.outcomesOf(plan);
  const { kept } = outcomes[key];
  machine.accept(clustersToAccept);
  const rebuilt = DATABASE_KEYS.filter((each) => outcomes[each].isRebuilt);
  execute(world, plan, new Map(rebuilt.map((each) => [each, outcomes[each].kept!])), until);
  world.settle();
  for (const each of DATABASE_KEYS) world.prefer(each, outcomes[each].kept?.data);
  if (until !== "the end") return { answer, kept };
  machine.recordPlan(plan);
  machine.accept(rebuilt.flatMap((each) => world.files(each)[0]?.clusterId ?? []));

  const [quorum, second] = world.quorums(key);
  const isServed = kept !== undefined && quorum?.file.data === kept.data && second === undefined;
  if (!isServed || (answer.rows !== undefined && answer.rows !== rowsOf(kept.data)))
    checks.report(
      "an answer gives other data than it describes",
      `${command} has ${answer.rows} rows, but gives ${describeCopy(kept)}`,
    );
  return { answer, kept };
}

/** Southbound has left neither a file nor a backup, which no answer can change. */
function isWithoutSouthbound({ code, text }: PlanFinding): boolean {
  return code === "NO_FILE" && text.startsWith("[sb]");
}

/** A host is down, or a file lists a host that no longer exists. The operator must then confirm that it stays off. */
function needsOtherHelp(world: World): boolean {
  const listsFormerHost = (key: DatabaseKey): boolean =>
    world
      .files(key)
      .some(({ servers }) =>
        Object.entries(servers).some(([id, name]) => world.listedAddress(id, name, key).includes(FORMER_HOST)),
      );
  return world.reachable.length < world.members.length || DATABASE_KEYS.some(listsFormerHost);
}

/** Tries every answer. None may leave the question open on any machine, and the first must lose least. */
export async function tryAnswers(
  world: World,
  checks: Checks,
  machine: Machine,
  choice: DataChoice,
): Promise<Answered[]> {
  const results: Answered[] = [];
  for (const answer of choice.answers) {
    using _restored = world.fork();
    const own = machine.clone();
    const result = await giveAnswer(world, checks, own, choice, answer);
    results.push(result);
    if (result.kept === undefined) continue;
    world.nowMs += 60_000;
    for (const next of [own, new Machine(world)]) {
      const { plan } = await next.planRecovery();
      const texts = [...plan.blockers, ...plan.questions].map(({ text }) => text);
      if (!plan.isDone)
        checks.report(
          "recover is not done after an answer",
          `${answer.place}: ${[...texts, ...plan.actions].join("\n")}`,
        );
    }
  }
  const kept = results.flatMap((result) => result.kept ?? []);
  const lost = kept.map((one) => kept.reduce((sum, other) => sum + rowsOnlyIn(other, one), 0));
  if (choice.database === DATABASE_NAMES.nb && kept.length === results.length && lost.some((rows) => rows < lost[0]!))
    checks.report(
      "the first answer does not lose least",
      `${kept.map(describeCopy).join(", ")} lose ${lost.join(", ")} rows`,
    );
  return results;
}

function rowsOnlyIn({ data }: Copy, other: Copy): number {
  const writes = data.writes.filter(({ batch }) => !other.data.writes.some((write) => write.batch === batch));
  return rowsOf({ ...data, writes });
}
