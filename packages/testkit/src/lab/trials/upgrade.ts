/** The procedure of docs/operate/maintenance.md, from the installed release to that in OVNHA_LAB_UPGRADE. */
import type { Host } from "../host.ts";
import type { Lab } from "../lab.ts";
import { newerFolder } from "../machine.ts";
import { KEYS } from "../server.ts";
import type { Trial } from "./trial.ts";

/** Replaces the programs and schemas, and restarts nothing. */
export async function installNewer(host: Host): Promise<void> {
  const script = 'cd "$0"; for path in usr/bin/* usr/sbin/* usr/share/*; do mount --bind "$path" "/$path"; done';
  await host.run("sh", "-ec", script, newerFolder() ?? "");
}

export async function keepSchema(host: Host): Promise<void> {
  await host.run("sed", "-i", 's/^OVN_CTL_OPTS="/&--db-cluster-schema-upgrade=no /', "/etc/default/ovn-central");
}

async function upgrade(lab: Lab): Promise<void> {
  const { operator, members, hypervisors } = lab;
  const settings = ["external_ids:ovn-match-northd-version=true", "external_ids:ovn-ofctrl-wait-before-clear=8000"];
  for (const host of hypervisors) await host.run("ovs-vsctl", "set", "open", ".", ...settings);
  for (const host of members) await keepSchema(host);
  for (const host of members) await installNewer(host);
  for (const key of KEYS) await operator.must("restart", "--db", key, "--yes");
  await operator.must("convert", "--yes");
  for (const { name, address } of members)
    await operator.must(
      "gate",
      name,
      "--wait",
      "--no-reboot",
      "--",
      "ssh",
      address,
      "systemctl",
      "restart",
      "ovn-central",
    );
  for (const host of hypervisors) {
    await installNewer(host);
    await host.run("ovn-appctl", "-t", "ovn-controller", "exit", "--restart");
    await host.service("restart", "ovn-controller");
  }
  await lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--timeout=60", "--wait=hv", "sync");
  await operator.must("doctor");
  for (const host of [...members, ...hypervisors]) {
    const program = members.includes(host) ? "ovn-northd" : "ovn-controller";
    const [running] = (await host.run("ovn-appctl", "-t", program, "version")).match(/\d+\.\d+\.\d+/) ?? [];
    lab.note(`${host.name} runs ${program} ${running}`);
    if (!(await host.run(program, "--version")).includes(`${running}`)) throw new Error(`${host.name} is not upgraded`);
  }
}

const UPGRADE: Trial = {
  about: "all of OVN gets a newer release, under writes",
  damage: async () => {},
  act: upgrade,
  losesNoPacket: true,
  replacesFlows: true,
};

export const UPGRADE_TRIALS: Readonly<Record<string, Trial>> = newerFolder() === undefined ? {} : { upgrade: UPGRADE };
