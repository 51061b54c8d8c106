/** A trial in which the members and the backup host are lost together, and only the bucket has the data. */
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import type { S3Server } from "../../s3.ts";
import { names, partOf } from "../json-report.ts";
import { assignments, OFFSITE_LOSS_MS } from "../bucket.ts";
import { reinstall } from "../damage.ts";
import type { Lab } from "../lab.ts";
import { cutPowerDuringWrites, mustHaveWrites, type PowerCut } from "../timed-writes.ts";
import { untilCheck } from "./protect-check.ts";
import type { Trial } from "./trial.ts";

const KEY_FILE = "etc/ovnha/offsite.env";

type Outage = { readonly cut: PowerCut; readonly earlier: readonly string[] };
const outages = new WeakMap<Lab, Outage>();

export const OFFSITE: Trial = {
  about: "clients write, all members and the backup host are wiped, and a new machine recovers from the bucket",
  needsS3: true,
  losesNoPacket: true,
  async damage(lab) {
    const { operator, colleague, members } = lab;
    const s3 = await lab.startBucket();
    operator.siteText += `offsite: s3://${s3.bucket}/site\n`;
    await install(lab, s3);
    await mustDoubtEditedKeys(lab);
    await mustRotateWithoutKeys(lab);
    colleague.siteText = operator.siteText;
    colleague.variables = assignments(s3.env);

    const earlier = lab.acknowledged();
    const cut = await cutPowerDuringWrites(lab.server("m1", "nb"), [operator.host, ...members], OFFSITE_LOSS_MS);
    outages.set(lab, { cut, earlier });
    for (const name of readdirSync(operator.host.path("backups")))
      rmSync(operator.host.path(`backups/${name}`), { recursive: true });
    rmSync(operator.host.path("root/.local"), { recursive: true });
    // Without their saved identities, the disk guards let the members bootstrap an empty cluster.
    for (const host of members) rmSync(host.path("var/lib/ovnha"), { recursive: true });
    await reinstall(lab, ...members.map(({ name }) => name));
    await lab.moreWrites(2, "other");
  },
  async act(lab) {
    const { cut, earlier } = outages.get(lab) as Outage;
    await lab.colleague.must("recover", "--yes");
    lab.note(await mustHaveWrites(lab.server("m1", "nb"), cut, earlier));
  },
};

/** Runs protect with a key file from Windows, and then with a clean one. The units must upload, and nothing may show the secret key. */
async function install({ operator }: Lab, s3: S3Server): Promise<void> {
  const { host } = operator;
  mkdirSync(host.path("etc/ovnha"), { recursive: true });
  // The endpoint uses plain HTTP, so this proxy is never contacted.
  const lines = [...assignments(s3.env), "HTTPS_PROXY=http://127.0.0.1:1"];
  writeFileSync(host.path(KEY_FILE), `\uFEFF${lines.join("\r\n")}\r\n`, { mode: 0o600, encoding: "utf16le" });
  const plan = await operator.must("protect", "--yes", "--json");
  assert.match(await s3.curl(s3.bucket), /<Key>site\/OVN_Northbound-/, "the first backup was not uploaded");
  assert.match(await operator.must("backup", "list", `s3://${s3.bucket}/site`), /Northbound/);

  writeFileSync(host.path(KEY_FILE), `${lines.join("\n")}\n`);
  await operator.must("protect", "--yes");
  const environment = await host.run("sh", "-ec", "cat /proc/$(systemctl show --value -p MainPID ovnha-keep)/environ");
  assert(environment.includes("AWS_REGION="), "systemd has not loaded the key file");
  assert(!environment.includes("HTTPS_PROXY="), "the keeper's child processes inherit the bucket's proxy");
  const visible = await host.run("sh", "-ec", "journalctl; ps -eww -o args; systemctl show 'ovnha-*'");
  assert(!(plan + visible).includes(s3.env.AWS_SECRET_ACCESS_KEY), "a plan, log, unit or process shows the secret key");
}

async function mustDoubtEditedKeys({ operator }: Lab): Promise<void> {
  await untilCheck(operator, 0, (report) => partOf(report, "offsite")?.state === "working");
  appendFileSync(operator.host.path(KEY_FILE), "AWS_ACCESS_KEY_ID=mistyped\n");
  await untilCheck(operator, 3, (report) => names(partOf(report, "offsite"), "unknown", KEY_FILE));
}

/** The running services keep their keys, so only the nightly job fails to upload. */
async function mustRotateWithoutKeys(lab: Lab): Promise<void> {
  const { host } = lab.operator;
  rmSync(host.path(KEY_FILE));
  const log = await host.run("sh", "-c", "systemctl start ovnha-backup; journalctl -o cat -u ovnha-backup");
  lab.note(log);
  assert.match(log, /AWS_ACCESS_KEY_ID/, "the upload has not failed");
  // systemd records an exit for each command of the unit that has run.
  const commands = await host.run("systemctl", "show", "--value", "-p", "ExecStart", "ovnha-backup");
  assert.match(commands, /backup rotate.*code=exited/, "a failed upload has prevented the local rotation");
}
