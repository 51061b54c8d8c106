/** Every finding has advice that a test follows, or an instruction for the operator. No advice leads back to itself. */
import { readFileSync } from "node:fs";
import { assess, type FindingCode } from "@ovnha/cluster/core";
import { FINDINGS } from "@ovnha/cluster/internal/core";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { completeCommands } from "../../src/report/advice.ts";
import { renderStatus } from "../../src/report/render.ts";
import { wrap } from "../../src/terminal/wrap.ts";
import { fakeTerminal, run } from "../support/terminal.ts";
import { SCENES } from "./scenes.ts";
import { PROOFS } from "./table.ts";

const CODES = Object.keys(FINDINGS) as FindingCode[];
/** A clause that begins with an imperative other than "do not". */
const INSTRUCTION =
  /(?:^|[.,] )(?:add|change|check|choose|compare|configure|copy|correct|find|finish|fix|free|give|keep|make|prevent|raise|reduce|repair|reset|run|start|upgrade|use|wait|otherwise wait) /i;

function textsOf(code: FindingCode): string[] {
  const { text, untilConfirmed } = FINDINGS[code].remedy;
  return untilConfirmed === undefined ? [text] : [text, untilConfirmed];
}

it("the table has every finding and uses every scene", () => {
  expect(Object.keys(PROOFS).sort()).toEqual(CODES.toSorted());
  const used = Object.values(PROOFS).flatMap((proof) => ("scene" in proof ? proof.scene : []));
  expect(new Set(used)).toEqual(new Set(Object.keys(SCENES)));
});

it.each(CODES)("the remedy of %s is what the table says", (code) => {
  const proof = PROOFS[code];
  const { kind } = FINDINGS[code].remedy;
  if ("after" in proof) expect(kind).toBe("wait");
  if ("file" in proof)
    expect(readFileSync(new URL(`../../../${proof.file}`, import.meta.url), "utf8")).toContain(proof.name);
  for (const text of textsOf(code)) {
    if ("person" in proof && kind !== "none") expect(text).toMatch(INSTRUCTION);
    expect(text).not.toMatch(/a person must decide/i);
    if ("scene" in proof || "untested" in proof) expect(text).toMatch(/`ovnha \w+|^Nothing to do/);
    // The command that prints the remedy has done all of this.
    expect(text).not.toMatch(
      /ovnha (doctor|status)(?! --accept)|observe again|\bask (all|the|that|another)\b|(read|check) (its|the) log/i,
    );
  }
});

it("every command in a remedy exists, with its options", async () => {
  const commands = CODES.flatMap(textsOf).flatMap((text) =>
    [...text.matchAll(/`ovnha ([^`]+)`/g)].map(([, words = ""]) => words),
  );
  for (const command of new Set(commands)) {
    const [name = "", ...words] = command.split(" ");
    const { out } = await run(name, "--help");
    expect(out).toContain(`Usage: ovnha ${name} `);
    for (const word of words.filter((each) => each.startsWith("--"))) expect(out).toContain(word);
  }
});

it("a command gets the site options that it accepts", () => {
  const text = 'Run `ovnha timer nb 2s`, "ovnha recover" or `ovnha init --ssh HOST`.';
  expect(completeCommands(text, { site: "my $&.yaml" })).toBe(
    "Run `ovnha timer nb 2s --site 'my $&.yaml'`, `ovnha recover --site 'my $&.yaml'` or `ovnha init --ssh HOST`.",
  );
  expect(completeCommands(text, { nb: "tcp:a:1" })).toContain("2s --site FILE`, `ovnha recover --nb tcp:a:1`");
});

it.each(["file show a.db", "sim list", "restart --help", "restore --undo work", "backup verify PATH"])(
  "`ovnha %s` gets no site options",
  (command) => {
    const text = `Run \`ovnha ${command}\`.`;
    expect(completeCommands(text, { site: "a.yaml" })).toBe(text);
  },
);

it.each([
  ["the keeper (ovnha keep)", "the keeper (ovnha keep)"],
  ["run: ovnha restore FILE", "run: ovnha restore FILE"],
  ["the `ovnha gate` check", "the `ovnha gate --site a.yaml` check"],
  ["`ovnha file diff B live`", "`ovnha file diff B live --site a.yaml`"],
  ["`ovnha gate m1 -- tool --site b`", "`ovnha gate m1 --site a.yaml -- tool --site b`"],
])("only a quoted command is completed, and only once: %s", (text, completed) => {
  for (const given of [text, completed]) expect(completeCommands(given, { site: "a.yaml" })).toBe(completed);
});

it("a remedy goes on under its first word, and its command stays in one line", () => {
  const line = "    → Keep the file and run `ovnha recover --site a.yaml` now";
  expect(wrap({ isTerminal: true, columns: 40 }, line)).toBe(
    "    → Keep the file and run\n      `ovnha recover --site a.yaml` now",
  );
  expect(wrap({ isTerminal: true, columns: 16 }, "Plan   start m1 and m2")).toBe("Plan   start m1\n       and m2");
});

it("a cause is explained once if it hits both databases, and twice if the members differ", () => {
  const shown = (down: number): string => {
    const south = new SampleCluster(3).kill(3).observation();
    const north = new SampleCluster(3)
      .kill(down)
      .observation()
      .databases.map((each) => ({ ...each, database: "OVN_Northbound" }));
    const observation = { ...south, databases: [...north, ...south.databases] };
    return renderStatus(fakeTerminal(), observation, assess(observation));
  };
  expect(shown(3).match(/→/g)).toHaveLength(1);
  expect(shown(3)).toContain("as in OVN_Northbound: peer-down (node3); leads to no-fault-tolerance");
  expect(shown(2).match(/→/g)).toHaveLength(2);
});

it("a command in the wrong group is suggested", async () => {
  expect((await run("backup", "restore")).err).toContain("ovnha restore");
});
