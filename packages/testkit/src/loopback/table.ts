/** The page with the results of all pairs. */
import { FAULT_NAMES, FAULTS } from "./faults.ts";
import { nameOf, SIZES } from "./pairs.ts";
import type { PairResult } from "./run-pair.ts";

const METHOD = `Each pair is made on real clusters of both databases, on two different members, with an attempt to write after each fault.
The name of the pair decides the details: whether a fault hits the leader, whether one fault spares a database, whether ovn-northd
runs, whether a wiped or old member is started again, and whether \`ovnha status\` has seen the healthy cluster.

Then \`ovnha recover --yes\` runs. An oracle that shares no code with it checks:

- Every row is still there, and so is every acknowledged write that was in the file of any member.
- At least as many members store a new write as before the command. Only one cluster with the content accepts writes.
- The foreign cluster has the same processes, files, members and transactions.
- A database works if a majority of its servers has good files, disks and links, and the site file is right.
- If no fault needs a person, or the exit code is 0: all members serve, no other id is configured, and ovn-northd translates.

Links, disks, the site file and ghosts need a person. The lab repairs the first three, and runs the command again with \`--stopped\`
for each ghost. That run must end with full health.

A cell has the result of the first run, and its duration in seconds on a machine that is busy with other pairs.

- **healthy**: the exit code is 0.
- **works**: both databases accept writes, and the rest needs a person.
- **waits**: a database accepts no writes until a person has acted.
- **FAILED**: a check has failed, in either run.

All members run on one machine. A library inside the servers cuts links and delays syncs. A power cut kills processes, but drops no
data that the kernel has accepted.`;

/** Returns a line such as "182 pairs: 60 healthy, 100 works, 22 waits, 0 FAILED". */
export function summaryOf(results: readonly PairResult[]): string {
  const counts = ["healthy", "works", "waits", "FAILED"].map(
    (word) => `${results.filter(({ outcome }) => outcome === word).length} ${word}`,
  );
  return `${results.length} pairs: ${counts.join(", ")}`;
}

/** Returns the text of PAIRS.md. `about` describes the run. */
export function pageOf(results: readonly PairResult[], about: string): string {
  const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
    [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
  const cells = new Map(results.map(({ name, outcome, ms }) => [name, `${outcome} ${(ms / 1000).toFixed()}`]));
  const rowsOf = (members: number): string[][] =>
    FAULT_NAMES.map((second) => [
      second,
      ...FAULT_NAMES.map((first) => cells.get(nameOf(members, first, second)) ?? ""),
    ]);
  const failures = results.flatMap(({ name, complaints }) => complaints.map((text) => `- \`${name}\`: ${text}`));
  const parts = [
    "# Pairs of faults",
    `Written by \`npm run pairs\`. ${about}`,
    `**${summaryOf(results)}.**`,
    METHOD,
    table(
      ["fault", "what the lab does"],
      FAULT_NAMES.map((name) => [name, FAULTS[name].about]),
    ),
    ...SIZES.flatMap((members) => [`## ${members} members`, table(["", ...FAULT_NAMES], rowsOf(members))]),
    ...(failures.length > 0 ? ["## Failures", failures.join("\n")] : []),
  ];
  return `${parts.join("\n\n")}\n`;
}
