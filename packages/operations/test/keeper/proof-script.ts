/** `npm run proof:keeper [-- SCHEDULES]`: prints the tables of README.md. Fails if the keeper does new harm, or its rivals do none. */
import { CONTENDERS, compare, EXPLAINED, harmedIn, seedsFrom, type Tally } from "./compare.ts";
import { FIRST_STANDARD, FIRST_WITH_BACKUP, FIRST_WITH_REPLACEMENT } from "./schedules.ts";

const wanted = Number(process.argv[2] ?? 10_000);
if (!Number.isInteger(wanted) || wanted < 1) throw new Error("give the number of schedules, such as 1000");

/** The rivals only show that the measures find harm, so they play the first schedules. */
const RIVALS_MAX = 500;

const DIFFERENCES = {
  destroyed: "the cluster is lost for good",
  destroyedByOperator: "… after an operator's removal that otherwise fails",
  lostWrites: "an acknowledged write is lost that otherwise survives",
  lostMember: "a member loses its file or its vote",
  wrongRebuild: "a rebuild or a restore is wrong",
  lostNewWrites: "a write is lost that is otherwise never acknowledged",
  longerOutage: "over 10 s more without a leader",
  saved: "a cluster survives that was lost",
  shorterOutage: "over 10 s less without a leader",
  madeWhole: "all listed servers run at the end",
} as const;

const DEEDS: Readonly<Record<Exclude<keyof Tally, keyof typeof DIFFERENCES>, string>> = {
  contained: "contains an accidental cluster",
  containedWrites: "… to which clients have written",
  rebuilt: "rebuilds the cluster",
  restored: "restores the continuous backup",
  removedRetired: "removes the voter of a retired master",
  interrupted: "ends in the middle of a plan",
  interruptedRebuild: "… of a rebuild or a restore",
  finishedRebuild: "… and the cluster is whole at the end",
};

const tally = compare([], CONTENDERS);
for (let count = 1; count <= wanted; count++) {
  const one = compare<string>([count], count <= RIVALS_MAX ? CONTENDERS : { keeper: CONTENDERS.keeper });
  for (const [name, found] of Object.entries(one))
    for (const [measure, seeds] of Object.entries(found))
      tally[name as keyof typeof tally][measure as keyof Tally].push(...seeds);
  if (harmedIn(one["keeper"]!).length > 0) console.error(`schedule ${count} ends worse`);
  if (count % 500 === 0) console.error(`${count} of ${wanted} schedules are done`);
}

const countWithBackup = Math.ceil(wanted / 10);
console.error(`${countWithBackup} schedules with a continuous backup follow`);
const withBackup = compare(seedsFrom(FIRST_WITH_BACKUP, countWithBackup), { keeper: CONTENDERS.keeper }).keeper;
console.error(`${countWithBackup} schedules with replaced masters follow`);
const replaced = compare(seedsFrom(FIRST_WITH_REPLACEMENT, countWithBackup), { keeper: CONTENDERS.keeper }).keeper;
console.error(`${countWithBackup} schedules of a standard installation follow`);
const standard = compare(seedsFrom(FIRST_STANDARD, countWithBackup), { keeper: CONTENDERS.keeper }).keeper;

const number = (value: number): string => value.toLocaleString("en");

function printRows(titles: Partial<Record<keyof Tally, string>>, columns: readonly Tally[]): void {
  console.log(`|---|${"--:|".repeat(columns.length)}`);
  for (const [measure, title] of Object.entries(titles))
    console.log(`| ${[title, ...columns.map((one) => number(one[measure as keyof Tally].length))].join(" | ")} |`);
}

const { keeper } = tally;
const [all, first] = [number(wanted), number(Math.min(wanted, RIVALS_MAX))];
const moreColumns = ["with a continuous backup", "with replaced masters", "with `heal` alone"]
  .map((family) => `${family}, of ${number(countWithBackup)}`)
  .join(" | ");
console.log(
  `| schedules in which | \`ovnha keep\`, of ${all} | ${moreColumns} | checker that deletes, of ${first} | checker that stops, of ${first} |`,
);
printRows(DIFFERENCES, [keeper, withBackup, replaced, standard, tally.count, tally.leader]);
console.log(`\n| schedules in which the keeper | of ${all} | ${moreColumns} |`);
const families = [keeper, withBackup, replaced, standard];
printRows(DEEDS, families);
const harmed = families.flatMap(harmedIn).filter((seed) => !EXPLAINED.includes(seed));
console.log(
  `\nThe keeper did harm that test/keeper/README.md does not explain in the schedules: ${harmed.join(", ") || "none"}`,
);
console.log(`It prolonged an outage in: ${families.flatMap((one) => one.longerOutage).join(", ") || "none"}`);
const isSensitive = tally.count.destroyed.length > 0 && tally.leader.longerOutage.length > 0;
const hasUsedRights = [
  keeper.contained,
  keeper.rebuilt,
  withBackup.restored,
  replaced.removedRetired,
  standard.restored,
].every((seeds) => seeds.length > 0);
const wrong = [...families.flatMap((one) => one.wrongRebuild), ...standard.destroyed];
process.exitCode = harmed.length + wrong.length === 0 && isSensitive && hasUsedRights ? 0 : 1;
