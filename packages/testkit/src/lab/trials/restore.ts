/** Trials of `ovnha restore` over ssh and TLS, with guest traffic, ovn-northd and the writer. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import type { JudgedServer } from "../../judge.ts";
import { waitFor } from "../../wait-for.ts";
import { reinstall } from "../damage.ts";
import type { Host } from "../host.ts";
import type { Lab } from "../lab.ts";
import { BACKUPS } from "../operator.ts";
import { loggedErrors, mustServe, recordRows, type SiteRows, serverAt } from "../restore-judge.ts";
import { KEYS, type Key } from "../server.ts";
import type { Trial } from "./trial.ts";

/** The oracle requires every write that a file below the operator's backup directory contains. */
const COPIES = `${BACKUPS}/copies`;
const FILES = KEYS.map((key) => `ovn${key}_db.db`);

const copiedRows = new WeakMap<Lab, SiteRows>();

export const RESTORE_TRIALS: Readonly<Record<string, Trial>> = {
  "restore-copy": {
    about:
      "the files of m2 are copied with scp, all members form new clusters on empty disks, and the copies are restored",
    losesNoPacket: true,
    async damage(lab) {
      await copyFilesAndWipe(lab);
      await lab.moreWrites(2, "other");
    },
    act: (lab) => restoreCopies(lab, ...FILES.map((file) => `${COPIES}/${file}`)),
  },
  "restore-copy-tls": {
    about:
      "the same with TLS, where the listeners are lost with the disks; restore is given the directory of the copies",
    hasTls: true,
    losesNoPacket: true,
    damage: copyFilesAndWipe,
    act: (lab) => restoreCopies(lab, COPIES),
  },
  "restore-at-sudo": {
    about: "the guests' router gets a wrong route; restore --at reads the members' logs through ssh and sudo",
    user: "ops",
    losesNoPacket: true,
    damage: async () => {},
    act: rollBackMistake,
  },
};

function judged(host: Host, key: Key): JudgedServer {
  return serverAt(host.name, key, (...command) => host.run(...command));
}

async function copyFilesAndWipe(lab: Lab): Promise<void> {
  const [member, { host }] = [lab.member("m2"), lab.operator];
  copiedRows.set(lab, await recordRows((key) => judged(member, key)));
  await host.run("mkdir", COPIES);
  // The lab's sshd has no SFTP subsystem, so scp needs -O.
  await host.run("scp", "-O", ...FILES.map((file) => `root@${member.networkName}:/var/lib/ovn/${file}`), COPIES);
  for (const file of FILES)
    assert(!Number.isInteger(statSync(host.path(`backups/copies/${file}`)).mtimeMs), `${file} has a rounded file time`);
  await reinstall(lab, "m1", "m2", "m3");
}

function restoreCopies(lab: Lab, ...sources: readonly string[]): Promise<void> {
  return restore(lab, copiedRows.get(lab) as SiteRows, sources);
}

async function rollBackMistake(lab: Lab): Promise<void> {
  const m1 = lab.member("m1");
  const nbctl = (...args: readonly string[]): Promise<string> => m1.run("ovn-nbctl", "--no-leader-only", ...args);
  // The oracle forgives no acknowledged write, so the writer gets no answer while its writes would be rolled back.
  await lab.chassis.filter("tcp sport 6641 drop");
  await nbctl("--timeout=60", "--wait=hv", "sync");
  const rows = await recordRows((key) => judged(m1, key));
  const atMs = Date.now();
  await waitFor(() => Date.now() > atMs, { what: "the next millisecond" });
  await nbctl("lr-route-add", "router", "198.51.100.0/24", "discard");
  await restore(lab, rows, ["--at", new Date(atMs).toISOString(), "--accept", "still-alive"]);
  assert.doesNotMatch(
    await nbctl("lr-route-list", "router"),
    /198\.51\.100/,
    "the wrong route has survived the restore",
  );
}

async function restore(lab: Lab, rows: SiteRows, args: readonly string[]): Promise<void> {
  const servers = KEYS.flatMap((key) => lab.members.map((host) => judged(host, key)));
  const earlierErrors = await loggedErrors(servers);
  const { code } = await lab.operator.ovnha(["restore", ...args, "--yes"]);
  await mustServe(servers, rows, earlierErrors);
  assert.equal(code, 0, `ovnha restore ended with exit code ${code}`);
  await lab.chassis.clearFilters();
  await lab.moreWrites(2);
}
