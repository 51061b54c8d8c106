/** Real statuses and files are loaded into a rehearsal, and real servers do what it has predicted. */
import { observe } from "@ovnha/cluster";
import { fault, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { expect, it } from "vitest";
import { makePlan } from "../../src/plan/plan.ts";
import { step } from "../../src/plan/step.ts";
import { NB, outcomeOf } from "../rehearse/states.ts";

it("predicts that two old files elect each other and lose writes", async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  const outcome = async (type: "start" | "restart", ...members: string[]): Promise<string> => {
    const seen = await observe(lab.site, { databases: [NB], extras: ["disk", "version"] });
    const effects = members.map((member) => ({ type, database: NB, member }));
    const steps = [step({ id: `${type}.all`, phase: type, title: "", effects })];
    return outcomeOf(makePlan(seen, { kind: "recovery", title: "", databases: [NB], steps }), lab.site, seen);
  };
  expect(await outcome("restart", "m2")).toBe("passed");
  await lab.writeToAll("nb");
  const written = await writesOn(lab.server("m1", "nb"));
  await fault(lab, "power-cut");
  expect(await outcome("start", "m2", "m3")).toBe("passed");
  for (const member of ["m2", "m3"]) await fault(lab, "old-file", member);
  expect(await outcome("start", "m1", "m2")).toBe("passed");
  expect(await outcome("start", "m2", "m3")).toBe(`WRITES_LOST ${NB}`);

  for (const member of ["m2", "m3"]) await lab.server(member, "nb").service("start");
  expect((await writesOn(await lab.leader("nb"))).length).toBeLessThan(written.length);
});
