/** `ovnha protect --check` on a site whose services run on m1, from m1 and from other machines. */
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import type { Lab } from "../lab.ts";
import type { Operator } from "../operator.ts";

const CHECK = ["protect", "--check"];

/** Waits until the check prints this pattern, and verifies its exit code. */
export async function untilCheck(
  from: Operator,
  code: number,
  pattern: RegExp,
  ...flags: readonly string[]
): Promise<void> {
  const matches = async (): Promise<boolean> => {
    const ran = await from.ovnha([...CHECK, ...flags]);
    if (pattern.test(ran.output)) assert.equal(ran.code, code);
    return pattern.test(ran.output);
  };
  await waitFor(matches, { what: `the check to print ${pattern}`, deadlineMs: 120_000, pauseMs: () => 10_000 });
}

/** Breaks each kind of protection, and repairs it again. */
export async function loseProtection(lab: Lab): Promise<void> {
  const { operator, colleague } = lab;
  const [m1, m2] = [lab.member("m1"), lab.member("m2")];
  await untilCheck(operator, 0, /^Protected.*only backups are on a member.*keeper\.may lacks contain and restore/s);
  appendFileSync(m1.path("etc/ovnha/site.yaml"), "keeper: { may: [contain, rebuild, restore] }\n");
  assert.match(await m1.run("ovnha", ...CHECK), /would restore the site by itself/);

  // With this site file, the services' host is not a member.
  await colleague.host.powerOn();
  colleague.describe(lab.members.slice(1));
  await untilCheck(colleague, 3, /^Unknown.*--ssh USER@HOST/s);
  await untilCheck(colleague, 0, /^Protected/, "--ssh", m1.address);

  // A frozen process leaves its unit active.
  const frozen = ["ovnha-continuous-backup", "ovnha-metrics"];
  await m1.run("systemctl", "kill", "--signal=STOP", ...frozen);
  await m1.run("systemctl", "stop", "ovnha-keep", "ovnha-backup.timer");
  await m2.run("systemctl", "disable", "ovnha-check-dirs@nb");
  await untilCheck(operator, 1, /keep.service is not.*timer is not.*last recorded.*not active on m2.*A scrape/s);
  const doctor = await operator.ovnha(["doctor"]);
  assert.match(doctor.output, /Not working:.*last recorded/s);

  await m1.run("systemctl", "kill", "--signal=CONT", ...frozen);
  await m1.run("systemctl", "start", "ovnha-keep", "ovnha-backup.timer");
  await m2.run("systemctl", "enable", "ovnha-check-dirs@nb");
  await untilCheck(operator, 0, /^Protected.*by itself/s);
}
