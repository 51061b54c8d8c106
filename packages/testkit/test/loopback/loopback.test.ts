/** The faults have their effects on real servers, and the oracle notices real harm. */
import { existsSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { realOvs, waitFor } from "../../src/index.ts";
import { writesInFile } from "../../src/loopback/content.ts";
import {
  canMake,
  complaintsAbout,
  fault,
  type Loopback,
  repair,
  startLoopback,
  stateOf,
  writesOn,
} from "../../src/loopback.ts";
import type { LabState } from "../../src/loopback/oracle.ts";

const isReal = realOvs() === "present";

function complains(lab: Loopback, before: LabState, text: string): Promise<unknown> {
  const has = async () => (await complaintsAbout(lab, before, "healthy", 0)).found.some((each) => each.includes(text));
  return waitFor(has, { what: `the complaint "${text}"` });
}

function logs(lab: Loopback, member: string, pattern: RegExp): Promise<unknown> {
  return waitFor(() => pattern.test(readFileSync(lab.server(member).log, "utf8")), { what: `${pattern} in the log` });
}

describe.concurrent("the lab", { timeout: 180_000 }, () => {
  test("restarts a frozen server and one with a torn file, and leaves nothing behind", async () => {
    const lab = await startLoopback({ databases: ["nb"] });
    const before = await stateOf(lab);
    await fault(lab, "hung", "m2");
    await lab.server("m2").service("restart");
    await fault(lab, "torn-file", "m3");
    await lab.server("m3").service("restart");
    expect((await complaintsAbout(lab, before, "healthy")).found).toEqual([]);
    await lab[Symbol.asyncDispose]();
    await waitFor(
      () =>
        lab
          .server("m1")
          .transact([])
          .then(
            () => false,
            () => true,
          ),
      { what: "m1 to end" },
    );
    expect(existsSync(lab.folder)).toBe(false);
  });

  test.skipIf(!isReal || !canMake("cut-both-ways"))("cuts links, repairs them, and slows a disk", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await fault(lab, "cut-both-ways", "m3");
    const name = await lab.write();
    await waitFor(async () => (await lab.server("m3").row())?.connected === false, { what: "m3 to notice the cut" });
    expect(await writesOn(lab.server("m3"))).not.toContain(name);
    repair(lab);
    await lab.writeToAll();
    await fault(lab, "slow-disk", "m2");
    await lab.write();
    await logs(lab, "m2", /log_fsync.*Unreasonably long/);
  });

  test.skipIf(!canMake("full-disk"))("fills a disk", async () => {
    await using lab = await startLoopback({ databases: ["nb"], disks: true });
    await fault(lab, "full-disk", "m3");
    const name = await lab.write();
    await logs(lab, "m3", /No space left/);
    expect(writesInFile(lab.server("m3"))).not.toContain(name);
  });

  test("planted: two old files are started before the newest one", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await fault(lab, "power-cut");
    for (const member of ["m1", "m2"]) await fault(lab, "old-file", member);
    const before = await stateOf(lab);
    for (const member of ["m1", "m2"]) await lab.server(member).service("start");
    await complains(lab, before, "acknowledged writes are lost");
  });

  test("planted: a ghost stays, a foreign server is restarted, and a switch is deleted", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await fault(lab, "ghost");
    await fault(lab, "foreign", "m2");
    const before = await stateOf(lab);
    await lab.foreign[2]?.service("restart");
    const remove = { op: "delete", table: "Logical_Switch", where: [["name", "==", "switch0"]] };
    await waitFor(async () => (await lab.leader()).transact([remove]), { what: "the switch to be deleted" });
    for (const text of ["4 servers are configured", "a foreign server was changed", "2 rows are lost"])
      await complains(lab, before, text);
  });
});
