/** `npm run proof:keeper [-- SCHEDULES]`: prints the table of docs/verification.md. Fails if the keeper does new harm, or its rivals do none. */
import { CONTENDERS, compare, EXPLAINED, harmedIn, seedsFrom, type Tally } from "./compare.ts";

const count = Number(process.argv[2] ?? 10_000);
if (!Number.isInteger(count) || count < 1) throw new Error("give the number of schedules, such as 1000");

const ROWS: Readonly<Record<keyof Tally, string>> = {
  destroyed: "the cluster is lost for good",
  destroyedByOperator: "… after an operator's removal that otherwise fails",
  lostWrites: "an acknowledged write is lost",
  lostMember: "a member loses its file or its vote",
  longerOutage: "over 10 s more without a leader",
  saved: "a cluster survives that was lost",
  shorterOutage: "over 10 s less without a leader",
  madeWhole: "all listed servers run at the end",
};

const tally = compare(seedsFrom(1, count), CONTENDERS);
const { keeper } = tally;
console.log(
  `| of ${count.toLocaleString("en")} schedules | \`ovnha keep\` | checker that deletes | checker that stops |`,
);
console.log("|---|--:|--:|--:|");
for (const measure of Object.keys(ROWS) as (keyof Tally)[]) {
  const cells = [keeper, tally.count, tally.leader].map((one) => one[measure].length.toLocaleString("en"));
  console.log(`| ${[ROWS[measure], ...cells].join(" | ")} |`);
}
const harmed = harmedIn(keeper).filter((seed) => !EXPLAINED.includes(seed));
console.log(
  `\nThe keeper did harm that docs/verification.md does not explain in the schedules: ${harmed.join(", ") || "none"}`,
);
console.log(`It prolonged an outage in: ${keeper.longerOutage.join(", ") || "none"}`);
const isSensitive = tally.count.destroyed.length > 0 && tally.leader.longerOutage.length > 0;
process.exitCode = harmed.length === 0 && isSensitive ? 0 : 1;
