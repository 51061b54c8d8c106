/** The recovery from the founding story's disaster is killed at random moments, and then continued. */
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, waitFor } from "@ovnha/testkit";
import {
  complaintsAbout,
  foundingDisaster,
  type Loopback,
  ovnha,
  startLoopback,
  stateOf,
} from "@ovnha/testkit/loopback";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";

const KILLS = 20;
const RECOVER = ["recover", "--yes"];

/** One moment in each twentieth of the journal, and a delay after it. Moments in time would mostly fall into waits. */
const MOMENTS = fc.sample(fc.noBias(fc.tuple(fc.nat(99), fc.nat(50))), KILLS).map(([part, delayMs], index) => ({
  percent: (100 * index + part) / KILLS,
  delayMs,
  options: index % 2 === 0 ? ["--resume"] : [],
}));

async function brokenLab(): Promise<Loopback> {
  const lab = await startLoopback({ switches: 100, northd: true });
  await foundingDisaster(lab);
  return lab;
}

function journalLines({ environment }: Loopback): number {
  const folder = environment["XDG_STATE_HOME"] ?? "";
  mkdirSync(folder, { recursive: true });
  const path = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith("journal.jsonl"),
  );
  return path === undefined ? 0 : readFileSync(join(folder, path), "utf8").split("\n").length - 1;
}

describe.skipIf(realOvs() === "skip")("ovnha recover receives SIGKILL", () => {
  let lines = 0;

  beforeAll(async () => {
    await using lab = await brokenLab();
    const { code, output } = await ovnha(lab, RECOVER);
    expect(code, output).toBe(0);
    lines = journalLines(lab);
    expect(lines).toBeGreaterThan(0);
  });

  test.concurrent.each(MOMENTS)("$delayMs ms after $percent % of its journal, $options", async (moment) => {
    await using lab = await brokenLab();
    const before = await stateOf(lab);
    const kill = new AbortController();
    const running = ovnha(lab, RECOVER, kill.signal).finally(() => kill.abort());
    // After the last two lines, the process could exit before the signal arrives.
    const isDue = (): boolean => kill.signal.aborted || journalLines(lab) > ((lines - 2) * moment.percent) / 100;
    await waitFor(isDue, { what: "the moment of the kill", deadlineMs: 300_000 });
    setTimeout(() => kill.abort(), moment.delayMs);
    const first = await running;
    expect([undefined, 0], first.output).toContain(first.code);

    const second = await ovnha(lab, [...RECOVER, ...moment.options]);
    const output = `${first.output}\n(killed)\n${second.output}`;
    expect(second.code, output).toBe(0);
    expect((await complaintsAbout(lab, before, "healthy")).found, output).toEqual([]);
  });
});
