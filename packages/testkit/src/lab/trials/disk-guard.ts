/** Trials of the disk guard's rule: it blocks a start only when starting would be worse. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { Host } from "../host.ts";
import type { Lab } from "../lab.ts";
import type { Trial } from "./trial.ts";

const DATA_DIRECTORY = "/var/lib/ovn";
const IDENTITY_FILE = "/var/lib/ovnha/identity.json";

/** Moves the databases to a disk with blocks reserved for root. The lab's usual disks have none. */
async function addRootReserve(lab: Lab, host: Host): Promise<void> {
  await host.powerOff();
  const paths = Object.values(host.databaseFiles).map((file) => host.path(file));
  const files = paths.map((path) => ({ path, content: readFileSync(path) }));
  await host.wipe(25);
  for (const { path, content } of files) writeFileSync(path, content, { mode: 0o640 });
  await host.boot();
  await lab.connected();
}

/** Fills the data disk as an unprivileged user, so only the blocks that ext4 reserves for root stay free. */
async function fillToReserve(host: Host): Promise<void> {
  const filler = `${DATA_DIRECTORY}/filler`;
  await host.run("install", "--owner", "ops", "/dev/null", filler);
  const fill = 'for size in 1M 1k 1k; do dd if=/dev/zero of="$0" bs=$size oflag=append conv=notrunc,fsync; done; true';
  await host.run("setpriv", "--reuid", "ops", "--regid", "ops", "--clear-groups", "sh", "-c", fill, filler);
  // A sync returns a few blocks, which root's own logs would soon use up.
  await host.run("dd", "if=/dev/zero", `of=${filler}-root`, "bs=1M", "count=1", "conv=fsync");
  assert.equal((await host.run("stat", "-f", "-c", "%a", DATA_DIRECTORY)).trim(), "0");
}

async function rebootWithFullDisks(lab: Lab): Promise<void> {
  const hosts = [lab.member("m2"), lab.member("m3")];
  await Promise.all(hosts.map((host) => host.powerOff()));
  await Promise.all(hosts.map((host) => host.boot()));
  for (const host of hosts) {
    const result = await host.run("systemctl", "show", "-P", "Result", "ovnha-check-dirs@nb");
    lab.note(await host.run("journalctl", "-b", "-o", "cat", "-u", "ovnha-check-dirs@nb"));
    assert.equal(result.trim(), "success", `the disk guard blocked the start on ${host.name}`);
  }
  await lab.connected();
  await lab.moreWrites();
  await lab.server("m3", "nb").service("stop");
  await lab.operator.must("recover", "--yes");
}

/** Gives each guard the ID of another Northbound cluster, as after a manual rebuild while the guards could not run. */
async function outdateGuards(lab: Lab): Promise<void> {
  const clusterId = (await lab.server("m1", "nb").row())?.cid;
  for (const host of lab.members) await host.run("sed", "-i", `s/${clusterId}/${randomUUID()}/`, IDENTITY_FILE);
}

async function acceptBlockedCluster(lab: Lab): Promise<void> {
  const { operator } = lab;
  const blocked = await operator.ovnha(["recover", "--yes"]);
  assert.equal(blocked.code, 1);
  const clusterId = /`ovnha accept (\w+)`/.exec(blocked.output)?.[1];
  assert.ok(clusterId, "recover does not say how to pass the guard");
  await operator.must("accept", clusterId, "--yes");
  await operator.must("recover", "--yes");
}

/** Boots a member with an empty disk. Returns whether its Northbound guard has let the server start. */
async function passesWiped(host: Host): Promise<boolean> {
  await host.wipe();
  await host.powerOn();
  // systemctl fails if a guard blocks a server.
  await host.run("sh", "-c", "systemctl start ovn-central ovn-ovsdb-server-nb ovn-ovsdb-server-sb; true");
  return (await host.run("systemctl", "show", "-P", "Result", "ovnha-check-dirs@nb")).trim() === "success";
}

/** The admitted member joins the old cluster, because the oracle would count a real bootstrap as a loss. */
async function diagnoseAndAdmit(lab: Lab): Promise<void> {
  const { operator } = lab;
  const m3 = lab.member("m3");
  const doctor = await operator.ovnha(["doctor"]);
  assert.equal(doctor.code, 2);
  assert.match(doctor.output, /guard-blocked.*although\s+the\s+same\s+file\s+system/s);
  assert.equal((await operator.ovnha(["admit", "--yes"])).code, 1, "a bootstrap beside the survivors was admitted");
  await operator.must("recover", "--yes");

  await operator.must("admit", "--yes");
  assert.ok(await passesWiped(m3), "the guard has ignored the admission");
  await lab.connected();
  assert.doesNotMatch(await m3.run("ls", "/var/lib/ovnha"), /admit/, "the admission was not used up");
  await operator.must("admit", "--withdraw");
  assert.doesNotMatch(await lab.member("m1").run("ls", "/var/lib/ovnha"), /admit/);
  await operator.must("recover", "--yes");
}

export const DISK_GUARD_TRIALS: Readonly<Record<string, Trial>> = {
  "guard-admit": {
    about: "after protect, m3 is wiped; doctor quotes its guard, and after the repair, admit lets it pass another wipe",
    user: "ops",
    async damage(lab) {
      await lab.operator.must("protect", "--yes");
      await lab.operator.host.run("systemctl", "stop", "ovnha-keep");
      assert.ok(!(await passesWiped(lab.member("m3"))), "the guard has let a wiped member start");
    },
    act: diagnoseAndAdmit,
  },
  "guard-accept": {
    about: "after protect, the guards remember another Northbound, whose servers stop; accept lets recover start them",
    user: "ops",
    async damage(lab) {
      await lab.operator.must("protect", "--yes");
      await outdateGuards(lab);
      const { output } = await lab.operator.ovnha(["protect", "--check"]);
      assert.match(output, /`ovnha accept`/);
      for (const server of lab.servers("nb")) await server.service("stop");
    },
    act: acceptBlockedCluster,
  },
  "guard-reserved-space": {
    about: "after protect, only root's reserve is free on m2 and m3; both reboot, and recover starts a server there",
    losesNoPacket: true,
    async setUp(lab) {
      for (const name of ["m2", "m3"]) await addRootReserve(lab, lab.member(name));
    },
    async damage(lab) {
      await lab.operator.must("protect", "--yes");
      for (const name of ["m2", "m3"]) await fillToReserve(lab.member(name));
      await lab.moreWrites();
    },
    act: rebootWithFullDisks,
  },
};
