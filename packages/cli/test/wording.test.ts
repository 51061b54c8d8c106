/** Snapshots of typical output at 80 columns. After a wording change, run vitest with --update and review the diff. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { assess } from "@ovnha/cluster/core";
import { temporaryFolder } from "@ovnha/testkit";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { afterEach, expect, test, vi } from "vitest";
import { printHeadline } from "../src/report/headline.ts";
import { printStatus } from "../src/report/render.ts";
import { writeStream } from "./support/database-text.ts";
import { fakeTerminal, run, runWith } from "./support/terminal.ts";

const SCREEN = { isTerminal: true, columns: 80, environment: { NO_COLOR: "1" } };

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

async function outputOf(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await runWith(SCREEN, ...args);
  return `${out}${err}[exit code ${code}]\n`;
}

test.each([
  ["help", "--help"],
  ["usage-error", "backup rotate /backup"],
  ["sim-plan", "sim plan --wipe --wait 10s --seeds 3"],
])("%s", async (name, line) => {
  await expect(await outputOf(...line.split(" "))).toMatchFileSnapshot(`wording/${name}.txt`);
});

test.each(["lost-quorum", "second-cluster"])("doctor on pasted output: %s", async (name) => {
  const paste = readFileSync(new URL(`../../cluster/test/fixtures/paste/${name}.txt`, import.meta.url));
  vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from([paste]) as typeof process.stdin);
  await expect(await outputOf("doctor", "-")).toMatchFileSnapshot(`wording/doctor-${name}.txt`);
});

test("status with a member down", async () => {
  const terminal = fakeTerminal(SCREEN);
  const observation = new SampleCluster(3).kill(3).observation();
  const verdict = assess(observation);
  printHeadline(terminal, { health: verdict.health, verdict, notices: [], operations: [] });
  printStatus(terminal, observation, verdict);
  await expect(terminal.text()).toMatchFileSnapshot("wording/status.txt");
});

test("backup rotate", async () => {
  const directory = temporaryFolder();
  for (const day of [2, 3, 4]) {
    vi.setSystemTime(Date.UTC(2026, 0, day));
    const file = writeStream(temporaryFolder(), [day]);
    expect(await run("backup", "take", "--file", file, "--into", directory)).toMatchObject({ code: 0 });
  }
  const output = await outputOf("backup", "rotate", directory, "--keep", "last=2", "--yes");
  await expect(output).toMatchFileSnapshot("wording/backup-rotate.txt");
});

test("the backup and file commands start with their conclusion", async () => {
  const directory = temporaryFolder();
  const [file, other] = [writeStream(temporaryFolder(), [1]), writeStream(temporaryFolder(), [1, 2])];
  const damaged = join(temporaryFolder(), "damaged.db");
  writeFileSync(damaged, `${readFileSync(file, "utf8")}not a record\n`);
  const firstLines = [];
  for (const args of [
    ["backup", "take", "--file", file, "--into", directory],
    ["backup", "list", directory],
    ["backup", "rotate", directory, "--keep", "last=2"],
    ["backup", "verify", directory],
    ["backup", "verify", file, damaged],
    ["backup", "rehearse", damaged],
    ["file", "inspect", file],
    ["file", "inspect", file, damaged],
    ["file", "diff", file, other],
  ])
    firstLines.push(`${args[0]} ${args[1]}: ${(await outputOf(...args)).split("\n")[0]}\n`);
  await expect(firstLines.join("")).toMatchFileSnapshot("wording/conclusions.txt");
});

test("the commands that examine backups and files end with the next command", async () => {
  const directory = join(temporaryFolder(), "ovn backups");
  const file = writeStream(temporaryFolder(), [1]);
  const lastLineOf = async (...args: string[]) => (await runWith(SCREEN, ...args)).out.trimEnd().split("\n").at(-1);
  expect(await run("backup", "take", "--file", file, "--into", directory)).toMatchObject({ code: 0 });

  expect(await lastLineOf("backup", "list", directory)).toBe(`  ovnha backup verify '${directory}'`);
  for (const name of readdirSync(directory)) if (name.includes(".verified")) rmSync(join(directory, name));
  expect(await lastLineOf("backup", "list", directory)).toBe("  ovnha doctor");
  expect(await lastLineOf("file", "rank", file)).toBe("  ovnha recover --dry-run");
  expect(await lastLineOf("backup", "verify", file)).not.toContain("ovnha backup take");
  writeFileSync(file, readFileSync(file).subarray(0, -10));
  expect(await lastLineOf("backup", "verify", file, "--site", "a.yaml")).toBe("  ovnha backup take --site a.yaml");
});
