/** The journal of a restore that abe56ec began is read wherever it ends. real/first-format.long.test.ts goes on from there. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../packages/cli/test/support/terminal.ts";
import { readOperation } from "../../packages/operations/src/index.ts";
import { nextMove } from "../../packages/operations/src/plan/progress.ts";
import { MemberRecords } from "../../packages/operations/src/execute/edge/member-records.ts";
import type { PlanRecord } from "../../packages/operations/src/plan/record.ts";
import { placesOf } from "../../packages/operations/src/survey/edge/places.ts";
import { writeRecord } from "../../packages/operations/src/survey/edge/records.ts";
import { copyOfStored } from "./folders.ts";

const workFolder = (): string => join(copyOfStored("abe56ec"), "restore-interrupted");

test("restore --status shows every step, and how far the restore has come", async () => {
  const folder = workFolder();
  const { code, out } = await run("restore", "--status", folder, "--json");
  const { steps } = JSON.parse(out);
  const stored = JSON.parse(readFileSync(join(folder, "plan.json"), "utf8"));
  expect([code, Object.keys(steps)]).toEqual([3, stored.steps.map(({ id }: { id: string }) => id)]);
  expect(steps).toMatchObject({ "place.nb.ovn2": "done", "start.nb.ovn2": "begun", "place.nb.ovn3": "waiting" });
  expect((await run("restore", "--status", folder)).out).toMatch(/\[begun\] Start OVN_Northbound on ovn2/);
});

test("after each line it can be taken back, and from the first move on it can be resumed", async () => {
  const folder = workFolder();
  const path = join(folder, "journal.jsonl");
  const lines = readFileSync(path, "utf8").trim().split("\n");
  const firstMove = lines.findIndex((line) => line.includes('"move.nb.ovn1"'));
  for (let last = 1; last < lines.length; last++) {
    writeFileSync(path, `${lines.slice(0, last + 1).join("\n")}\n`);
    const { plan, state } = await readOperation(folder);
    const moves = [nextMove(plan, state, "undo").kind, nextMove(plan, state, "forward").kind];
    expect(moves, lines[last]).toEqual(["undo", last < firstMove ? "refused" : "step"]);
  }
  writeFileSync(path, `${lines[0]}\n{"type":"closed","outcome":"restored","atMs":1}\n`);
  expect((await readOperation(folder)).state.closed).toBe("done");
});

test("a changed plan and a missing description are refused", async () => {
  const folder = workFolder();
  const path = join(folder, "plan.json");
  writeFileSync(path, readFileSync(path, "utf8").replace("stop.sh", "halt.sh"));
  await expect(readOperation(folder)).rejects.toThrow(/does not match .* plan/);
  rmSync(join(folder, "cluster.json"));
  await expect(readOperation(folder)).rejects.toThrow(/cluster.json does not exist/);
});

test("with servers in pods, neither direction is offered, and the refusal names the ways out", async () => {
  const folder = workFolder();
  const path = join(folder, "cluster.json");
  writeFileSync(path, readFileSync(path, "utf8").replace('"debian"', '"kube-ovn"'));
  const { plan, state } = await readOperation(folder);
  for (const direction of ["forward", "undo"] as const) expect(nextMove(plan, state, direction).kind).toBe("refused");
  for (const flag of ["--resume", "--undo"])
    expect((await run("restore", flag, folder)).err).toMatch(/in\s+pods.*ovn-backup.*ovnha recover/s);
});

test("a later rebuild overtakes it, although that rebuild could not know of it", async () => {
  const folder = workFolder();
  const path = join(folder, "cluster.json");
  writeFileSync(path, readFileSync(path, "utf8").replaceAll("/var/tmp/x/lab", folder));
  for (const member of ["m1", "m2", "m3"]) mkdirSync(join(folder, member));
  const { plan, site, state } = await readOperation(folder);
  const places = placesOf(site, undefined, undefined);
  const check = async (atMs: number): Promise<void> => {
    const rest = { successions: [], ran: [], isPaused: false, isFrozen: false, supersedes: [] };
    const record: PlanRecord = { ...rest, version: 1, plan: "0000000a", kind: "recovery", stage: "done", atMs };
    await writeRecord(places, site.members, record);
    await new MemberRecords(plan, places).refuseOvertaken(state);
  };
  await check(plan.createdMs - 1);
  await expect(check(plan.createdMs + 1)).rejects.toThrow(/superseded.*recovery 0000000a/);
});
