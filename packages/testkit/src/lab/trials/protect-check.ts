/** `ovnha protect --check` on a site whose services run on m1, from m1 and from other machines. */
import assert from "node:assert/strict";
import { waitFor } from "../../wait-for.ts";
import { type JsonReport, names, partOf, reportOf } from "../json-report.ts";
import type { Lab } from "../lab.ts";
import type { Operator } from "../operator.ts";

const CHECK = ["protect", "--check", "--json"];

/** Waits until the check exits with this code, and its report is as expected. */
export async function untilCheck(
  from: Operator,
  code: number,
  isExpected: (report: JsonReport) => boolean,
  ...flags: readonly string[]
): Promise<void> {
  const matches = async (): Promise<boolean> => {
    const ran = await from.ovnha([...CHECK, ...flags]);
    return ran.code === code && isExpected(reportOf(ran));
  };
  await waitFor(matches, {
    what: `the check to exit with ${code} and ${isExpected}`,
    deadlineMs: 120_000,
    pauseMs: () => 10_000,
  });
}

/** Throws unless the check finds these parts working, and a disk guard on every member. */
export async function mustBeGuarded({ operator, members }: Lab, ...parts: readonly string[]): Promise<void> {
  const report = reportOf(await operator.ovnha(CHECK));
  for (const name of ["disk-guards", ...parts]) assert.equal(partOf(report, name)?.state, "working", name);
  assert(names(partOf(report, "disk-guards"), ...members.map(({ name }) => name)), "a member has no guard");
}

/** Breaks each kind of protection, and repairs it again. */
export async function loseProtection(lab: Lab): Promise<void> {
  const { operator, colleague } = lab;
  const [m1, m2] = [lab.member("m1"), lab.member("m2")];
  await untilCheck(operator, 0, ({ state, warnings }) => state === "protected" && names(warnings, "backups-on-member"));
  await m1.run("sed", "-i", "s/\\[heal]/[]/", "/etc/ovnha/site.yaml");
  assert.equal(reportOf({ stdout: await m1.run("ovnha", ...CHECK) }).state, "partial");
  await m1.run("sed", "-i", "s/may: \\[]/may: [heal]/", "/etc/ovnha/site.yaml");

  // With this site file, the services' host is not a member.
  await colleague.host.powerOn();
  colleague.describe(lab.members.slice(1));
  await untilCheck(colleague, 3, ({ parts }) => names(parts, "--ssh"));
  await untilCheck(colleague, 0, (report) => partOf(report, "keeper")?.state === "working", "--ssh", m1.address);

  // A frozen process leaves its unit active.
  const frozen = ["ovnha-continuous-backup", "ovnha-metrics"];
  await m1.run("systemctl", "kill", "--signal=STOP", ...frozen);
  await m1.run("systemctl", "stop", "ovnha-keep", "ovnha-backup.timer");
  await m2.run("systemctl", "disable", "ovnha-check-dirs@nb");
  const broken = ["keeper", "backups", "continuous-backup", "disk-guards", "exporter"];
  await untilCheck(
    operator,
    1,
    (report) =>
      broken.every((name) => partOf(report, name)?.state === "failing") && names(partOf(report, "disk-guards"), "m2"),
  );
  const { lostProtection: parts = [] } = reportOf(await operator.ovnha(["doctor", "--json"]));
  assert.equal(partOf({ parts }, "continuous-backup")?.state, "failing", "doctor misses the frozen backup");

  await m1.run("systemctl", "kill", "--signal=CONT", ...frozen);
  await m1.run("systemctl", "start", "ovnha-keep", "ovnha-backup.timer");
  await m2.run("systemctl", "enable", "ovnha-check-dirs@nb");
  await untilCheck(operator, 0, ({ repair }) => repair?.wouldRestore === true);
}
