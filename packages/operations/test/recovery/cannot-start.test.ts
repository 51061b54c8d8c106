/** No plan moves the file of a server that could not be started afterwards. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Host } from "@ovnha/backup/internal";
import { parseSite } from "@ovnha/cluster/internal";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { planRecovery, planReplace, planRestore } from "../../src/index.ts";
import { readStartObstacle } from "../../src/survey/edge/start-obstacle.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { site, spares, surveyOf } from "./surveys.ts";

function withoutUnits(name: string, survey: Survey): Survey {
  const hosts = structuredClone(survey.hosts);
  const member = hosts.members.find((one) => one.name === name);
  for (const facts of Object.values(member?.reachable ? member.databases : {}))
    Object.assign(facts, { startObstacle: { kind: "no-unit", name: "ovn.service" } });
  return { ...survey, hosts };
}

const codes = (findings: readonly { code: string }[]) => findings.map(({ code }) => code);

test.each(["m1", "m3"])("a rebuild from the file of m1 is refused if %s has no unit", (name) => {
  const plan = planRecovery(
    site,
    withoutUnits(
      name,
      surveyOf((state) => state.with("wiped", 2, 3)),
    ),
  );
  expect([codes(plan.blockers), plan.steps]).toEqual([["CANNOT_START"], []]);
});

test("a rebuild offers to leave out a wiped member that cannot be started", () => {
  const survey = withoutUnits(
    "m3",
    surveyOf((state) => state.with("wiped", 2, 3)),
  );
  expect(planRecovery(site, survey).blockers[0]?.remedy).toContain("--stopped");
  const { blockers, steps } = planRecovery(site, survey, { stopped: ["m3"] });
  expect(blockers).toEqual([]);
  expect(steps.find(({ id }) => id === "start")?.title).toContain("on m1, m2, and");
});

test("a rejoin, a replacement and a restore are refused too", () => {
  const survey = withoutUnits(
    "m3",
    surveyOf((state) => state.with("wiped", 3)),
  );
  const { observation, hosts } = survey;
  expect(codes(planRecovery(site, survey).blockers)).toEqual(["CANNOT_START"]);
  expect(codes(planReplace(site, observation, hosts, "m3").blockers)).toContain("CANNOT_START");
  expect(codes(planRestore(site, { ...hosts, sources: spares({}) }).blockers)).toContain("CANNOT_START");
});

test("Kolla's deploy is advised only while both databases have a quorum", () => {
  const service = { unit: "kolla.service", container: "ovn_db" };
  const members = site.members.map(({ databases: { nb, sb }, ...member }) => ({
    ...member,
    databases: { nb: { ...nb, service }, sb: { ...sb, service } },
  }));
  const warnsOfTraffic = (...wiped: number[]): boolean | undefined => {
    const survey = withoutUnits(
      "m3",
      surveyOf((state) => state.with("wiped", ...wiped)),
    );
    return planRecovery({ ...site, members }, survey).blockers[0]?.advice?.some(
      ({ protects }) => protects === "traffic",
    );
  };
  expect([warnsOfTraffic(3), warnsOfTraffic(2, 3)]).toEqual([false, true]);
});

test("a running member without a unit does not delay the repair of another", () => {
  const survey = surveyOf((state) => state.with("wiped", 3));
  expect(planRecovery(site, withoutUnits("m1", survey))).toEqual(planRecovery(site, survey));
});

test.skipIf(process.platform !== "linux").each([
  ["profile: debian", "echo not-found", "", "no-unit"],
  ["profile: rpm", "echo masked", "", "masked-unit"],
  ["profile: microovn", "echo bad-setting", "", "invalid-unit"],
  ["profile: debian", "exit 1", "", undefined],
  ["profile: kolla", "echo loaded", "echo ovn_nb_db_old", "no-container"],
  ["profile: kolla", "echo loaded", "echo other; echo ovn_nb_db", undefined],
  ["profile: kolla", "echo loaded", "exit 1", undefined],
  ["nb: { start: [[/bin/sh, own.sh]] }", "echo not-found", "", undefined],
  ["nb: { start: [[/nonexistent/start]] }", "", "", "no-program"],
  ["nb: { start: [[systemctl, start, own]] }", "echo not-found", "", "no-unit"],
])("with %s, systemctl %j and docker %j, the obstacle is %s", async (line, systemctl, docker, kind) => {
  const folder = temporaryFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeFolder(folder);
  });
  for (const [name, body] of Object.entries({ systemctl, docker }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${body}\n`, { mode: 0o700 });
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  const [member] = parseSite(`${line}\nmembers: [{ name: m1 }]`, "site").members;
  expect((await readStartObstacle(new Host("m1", localRunner(), undefined), member!.databases.nb))?.kind).toBe(kind);
});
