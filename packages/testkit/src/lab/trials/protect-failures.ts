/** The trial of `ovnha protect` on hosts where things go wrong: an old Node.js, failing updates and a crashing guard. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Host } from "../host.ts";
import { names, reportOf } from "../json-report.ts";
import type { Lab } from "../lab.ts";
import { followSteps, LIMIT_S } from "../operator.ts";
import type { Trial } from "./trial.ts";

const PROGRAM = "/usr/local/lib/ovnha/ovnha.mjs";
const SERVICES = [
  "ovnha-keep",
  "ovnha-backup.timer",
  "ovnha-continuous-backup",
  "ovnha-rehearse.timer",
  "ovnha-metrics",
];

/** Lists every file and link of `protect` on a host, with the hash of its content. */
export function installedFiles(host: Host): Promise<string> {
  const find = "find /etc/systemd/system /usr/local/lib -path '*ovnha*' ! -path '*/lab/*' ! -type d";
  return host.run("sh", "-c", `${find} | sort | xargs -r sha256sum`);
}

/** Replaces Node.js with a mock of version 18, which exits with 1 before the program begins. */
export async function withOldNode(host: Host, work: () => Promise<void>): Promise<void> {
  writeFileSync(host.path("root/node"), '#!/bin/sh\n[ "$1" = --version ] && echo v18.20.5\n', { mode: 0o755 });
  await host.run("mount", "--bind", "/root/node", "/usr/local/bin/node");
  await work();
  await host.run("umount", "/usr/local/bin/node");
}

async function installPartly(lab: Lab): Promise<void> {
  const ran = await lab.operator.ovnha(["protect", "--yes", "--json"]);
  assert.equal(ran.code, 3, `protect exited with ${ran.code}`);
  const { result, plan } = reportOf(ran);
  assert(result?.outcome === "partial" && names(plan?.warnings, "m2", "v18"), "protect does not report the skipped m2");
  assert.equal(await installedFiles(lab.member("m2")), "");
  await lab.member("m3").run("systemctl", "is-enabled", "ovnha-check-dirs@nb");
  for (const unit of SERVICES) await lab.operator.host.run("systemctl", "is-active", unit);
}

/** Updates to a program in which one command crashes. These hosts must end with the files that they had. */
async function failUpdate(lab: Lab, crashing: string, hosts: readonly Host[]): Promise<void> {
  const { host } = lab.operator;
  const before = await Promise.all(hosts.map(installedFiles));
  await host.run("cp", PROGRAM, "faulty.mjs");
  const path = host.path("root/faulty.mjs");
  const crash = `if (process.argv.includes("${crashing}")) process.exit(1);`;
  writeFileSync(path, readFileSync(path, "utf8").replace("\n", `\n${crash}\n`));
  const update = host.start(["node", "faulty.mjs", "protect", "--yes"], LIMIT_S);
  const { code } = await followSteps(update, (line) => lab.note(line));
  assert.equal(code, 3, `an update in which ${crashing} crashes exited with ${code}`);
  assert.deepEqual(await Promise.all(hosts.map(installedFiles)), before, "the previous files were not kept");
  for (const unit of SERVICES) await host.run("systemctl", "is-active", unit);
}

/** A guard that cannot run its check lets an intact server start, and still blocks one whose file is gone. */
async function startWithBrokenGuard(lab: Lab, host: Host): Promise<void> {
  const [file, unit] = [host.databaseFiles.nb, "ovn-ovsdb-server-nb"];
  await host.service("stop", unit);
  await host.run("mv", file, `${file}.away`);
  await assert.rejects(host.service("start", unit), "a server started without its file");
  assert(!existsSync(host.path(file)));
  await host.run("mv", `${file}.away`, file);
  await host.service("start", unit);
  await lab.connected();
}

export const PROTECT_FAILURE_TRIALS: Readonly<Record<string, Trial>> = {
  "protect-failures": {
    about: "protect skips a member with an old Node.js, two faulty updates are rolled back, and a guard cannot run",
    losesNoPacket: true,
    damage: async () => {},
    async act(lab) {
      const m2 = lab.member("m2");
      await withOldNode(m2, () => installPartly(lab));
      await lab.operator.must("protect", "--yes");
      await failUpdate(lab, "check-dirs", [...lab.members, lab.operator.host]);
      await failUpdate(lab, "keep", [lab.operator.host]);
      await withOldNode(m2, () => startWithBrokenGuard(lab, m2));
    },
  },
};
