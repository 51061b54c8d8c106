/** Trials of the single executable. */
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync } from "node:fs";
import { ovnhaBinary } from "../../ovnha-program.ts";
import { mustBeRefused } from "../json-report.ts";
import type { Lab } from "../lab.ts";
import { KEEPER_RESTORE } from "./keeper-restore.ts";
import { mustBeGuarded } from "./protect-check.ts";
import { installedFiles } from "./protect-failures.ts";
import type { Trial } from "./trial.ts";

/** Reboots the members without Node.js, and gives the operator only the executable; see `boot` in host.sh. */
async function removeNode(lab: Lab): Promise<void> {
  const hosts = [...lab.members, lab.operator.host];
  for (const host of hosts) mkdirSync(host.path("root/bin"));
  copyFileSync(await ovnhaBinary(), lab.operator.host.path("root/bin/ovnha"));
  await Promise.all(hosts.map((host) => host.powerOff()));
  await Promise.all([...lab.members.map((host) => host.boot()), lab.operator.host.powerOn()]);
  for (const host of hosts) await assert.rejects(host.run("node", "--version"), `${host.name} has Node.js`);
  await lab.connected();
  await lab.moreWrites();
}

async function switchBothWays(lab: Lab): Promise<void> {
  const { operator, members } = lab;
  const installed = (): Promise<string[]> => Promise.all([...members, operator.host].map(installedFiles));
  await operator.must("protect", "--yes");
  const withNpm = await installed();

  operator.variables = ["PATH=/root:/usr/sbin:/usr/bin"];
  await lab.member("m3").run("mount", "-o", "remount,bind,noexec", "/usr/local/lib");
  mustBeRefused(await operator.ovnha(["protect", "--yes", "--json"]), "m3", "noexec");
  assert.deepEqual(await installed(), withNpm, "the refused update has changed a host");
  await lab.member("m3").run("mount", "-o", "remount,bind,exec", "/usr/local/lib");

  await operator.must("protect", "--yes");
  const [hash = ""] = (await operator.host.run("sha256sum", "ovnha")).split(" ");
  assert(
    (await installed()).every((files) => files.includes(hash)),
    "a host lacks the executable",
  );

  operator.variables = [];
  await operator.must("protect", "--check");
  await operator.must("protect", "--yes");
  assert.deepEqual(await installed(), withNpm, "the npm installation is not back");
}

export const BINARY_TRIALS: Readonly<Record<string, Trial>> = {
  "binary-restores": {
    ...KEEPER_RESTORE,
    about: "keeper-restores with the single executable, on hosts without Node.js",
    setUp: removeNode,
    async act(lab) {
      await KEEPER_RESTORE.act?.(lab);
      await mustBeGuarded(lab, "exporter");
    },
  },
  "binary-updates": {
    about:
      "the single executable refuses a member where it cannot run, replaces an npm installation, and is replaced by one",
    losesNoPacket: true,
    setUp: async (lab) => copyFileSync(await ovnhaBinary(), lab.operator.host.path("root/ovnha")),
    damage: async () => {},
    act: switchBothWays,
  },
};
