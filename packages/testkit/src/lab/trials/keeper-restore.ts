/** Trials in which every member is wiped, and the keeper restores the continuous backup. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import type { Operator } from "../operator.ts";
import { recordsBelow } from "../oracle/evidence.ts";
import { DATABASES, KEYS, type Key, type Server } from "../server.ts";
import { untilCheck } from "./protect-check.ts";
import type { Trial } from "./trial.ts";

const PATIENCE_MS = 360_000;

export type BeforeCut = { readonly writes: readonly string[]; readonly clusterIds: readonly string[] };

export const KEEPER_RESTORE: Trial = withDefaults("all members are wiped at once", wipeAtOnce);

export const KEEPER_RESTORE_TRIALS: Readonly<Record<string, Trial>> = {
  "keeper-restores": KEEPER_RESTORE,
  "keeper-restores-in-turn": withDefaults("all members are wiped, one after another", wipeInTurn),
  "keeper-restores-twice": {
    ...KEEPER_RESTORE,
    about: "keeper-restores, and then the same wipe again",
    async act(lab) {
      await KEEPER_RESTORE.act?.(lab);
      await awaitProtection(lab);
      await expectHealed(lab, await wipeAtOnce(lab), 2);
    },
  },
  "keeper-restores-late-mount": {
    about: "after a bare protect, two members are wiped, and the third mounts its disk late; the keeper waits for it",
    losesNoPacket: true,
    async damage(lab) {
      await lab.operator.must("protect", "--yes");
      await awaitProtection(lab);
      const [late, ...others] = lab.members as [Host, ...Host[]];
      await Promise.all(lab.members.map((host) => host.powerOff()));
      await late.unmountDisk();
      await Promise.all([late.boot(), ...others.map((host) => bootWiped(lab, host))]);
    },
    async act(lab) {
      await expectHealing(lab, lab.operator, /\(same-file-systems\)|acting: /);
      assert.doesNotMatch(await journal(lab.operator), /acting: /, "the keeper has not waited for the disk");
      const [late] = lab.members as [Host];
      await late.powerOff();
      await late.mountDisk();
      await late.boot();
      await expectHealing(lab, lab.operator, /done: \((rebuild|restore)\).* idle/s);
    },
  },
};

function withDefaults(story: string, wipe: (lab: Lab) => Promise<readonly string[]>): Trial {
  const safeWrites = new WeakMap<Lab, readonly string[]>();
  return {
    about: `after a bare protect, ${story}; no empty cluster serves, and no command is typed`,
    losesNoPacket: true,
    async damage(lab) {
      await lab.operator.must("protect", "--yes");
      await awaitProtection(lab);
      safeWrites.set(lab, await wipe(lab));
    },
    act: (lab) => expectHealed(lab, safeWrites.get(lab) as readonly string[], 1),
  };
}

function awaitProtection({ operator }: Lab): Promise<void> {
  return untilCheck(operator, 0, ({ state }) => state === "protected");
}

/** Returns the writes that must survive a cut now. The writer pauses for a second after each, so only the last can be from the final second. */
function writesBeforeLastSecond(lab: Lab): readonly string[] {
  return lab.acknowledged().slice(0, -1);
}

async function wipeAtOnce(lab: Lab): Promise<readonly string[]> {
  await lab.moreWrites(2);
  await Promise.all(lab.members.map((host) => host.powerOff()));
  const writes = writesBeforeLastSecond(lab);
  await Promise.all(lab.members.map((host) => bootWiped(lab, host)));
  return writes;
}

/** Each member is wiped as soon as the previous one has booted, as a rolling reboot would do it. */
async function wipeInTurn(lab: Lab): Promise<readonly string[]> {
  const [first, ...others] = lab.members as [Host, ...Host[]];
  await bootWiped(lab, first);
  await lab.moreWrites(2);
  for (const host of others) await bootWiped(lab, host);
  return writesBeforeLastSecond(lab);
}

async function bootWiped(lab: Lab, host: Host): Promise<void> {
  await host.wipe();
  await host.boot();
  lab.note(`${host.name} has booted with an empty disk`);
  for (const key of KEYS) {
    const verdict = host.path(`var/lib/ovn/.ovnha-guard-${key}`);
    assert(existsSync(verdict), `the ${key} disk guard has not run on ${host.name}`);
    assert.match(readFileSync(verdict, "utf8"), /^verdict wiped$/m, `${key} has started on ${host.name}`);
  }
}

/** Waits for the keeper's restore with this number, and verifies the writes, and that the continuous backup follows again. */
async function expectHealed(lab: Lab, writes: readonly string[], restores: number): Promise<void> {
  await expectHealing(lab, lab.operator, new RegExp(`(done: \\(restore\\).*){${restores}} idle`, "s"));
  await expectWrites(lab, writes);
  assert.deepEqual(lab.acknowledged("other"), [], "an empty cluster has taken writes");
  await expectBackupFollows(lab, lab.operator);
}

/** Cuts the members' power during writes, and boots them with empty disks and without their disk guards' saved identities. */
export async function wipeAllMembers(lab: Lab): Promise<BeforeCut> {
  const clusterIds = await runningClusters(lab);
  await lab.moreWrites(5);
  await Promise.all(lab.members.map((host) => host.powerOff()));
  const writes = writesBeforeLastSecond(lab);
  await Promise.all(lab.members.map((host) => host.wipe()));
  // With their saved identities, the disk guards would prevent the empty cluster that the backup must refuse.
  for (const host of lab.members) rmSync(host.path("var/lib/ovnha"), { recursive: true });
  await Promise.all(lab.members.map((host) => host.boot()));
  lab.note("all members are wiped, and have started OVN");
  return { writes, clusterIds };
}

/** Waits until the journal of the services on this operator's host matches. */
export async function expectHealing(lab: Lab, operator: Operator, pattern: RegExp): Promise<void> {
  const isHealed = async (): Promise<boolean> => pattern.test(await journal(operator));
  try {
    await waitFor(isHealed, { what: "the keeper to heal the site", deadlineMs: PATIENCE_MS, pauseMs: () => 2_000 });
  } finally {
    lab.note(await journal(operator));
  }
}

/** After {@link wipeAllMembers}, waits until the keeper on this operator's host has restored the site, and verifies the writes and the continuous backup. */
export async function expectRestore(lab: Lab, operator: Operator, { writes, clusterIds }: BeforeCut): Promise<void> {
  await expectHealing(lab, operator, /done: \(restore\).* idle/s);
  assert.match(
    await journal(operator),
    /refusing to back up cluster/,
    "the continuous backup never met the empty cluster",
  );
  await expectWrites(lab, writes);
  const followed = await expectBackupFollows(lab, operator);
  const expected = new Set([...clusterIds, ...(await runningClusters(lab))]);
  assert.deepEqual(followed, expected, "the continuous backup has a file of the empty cluster");
}

async function expectWrites(lab: Lab, writes: readonly string[]): Promise<void> {
  const select = { op: "select", table: "Address_Set", where: [], columns: ["name"] };
  const [rows = []] = await firstServer(lab, "nb").transact([select]);
  const missing = writes.filter((name) => !rows.some((row) => row["name"] === name));
  assert.deepEqual(missing, [], `${missing.length} writes from before the last second are lost`);
  lab.note(`all ${writes.length} writes from before the last second are back`);
}

function firstServer(lab: Lab, key: Key): Server {
  return lab.servers(key)[0] as Server;
}

export function journal(operator: Operator): Promise<string> {
  return operator.host.run("journalctl", "-b", "-o", "cat", "-u", "ovnha-keep", "-u", "ovnha-continuous-backup");
}

function runningClusters(lab: Lab): Promise<string[]> {
  const servers = KEYS.map((key) => firstServer(lab, key));
  return Promise.all(servers.map(async (server) => (await server.control("cluster/cid", server.database)).trim()));
}

/** Verifies that a new write reaches the continuous backup, and returns the clusters of which it has files. */
async function expectBackupFollows(lab: Lab, operator: Operator): Promise<Set<string>> {
  const clusterIds = await runningClusters(lab);
  const directory = join(operator.host.path("backups"), "continuous");
  const followed = (): string[] =>
    readdirSync(directory)
      .filter((name) => name.endsWith(".stream.json"))
      .map((name) => (JSON.parse(readFileSync(join(directory, name), "utf8")) as { clusterId: string }).clusterId);
  await lab.moreWrites();
  const write = `"${lab.acknowledged().at(-1)}"`;
  const isFollowing = (): boolean =>
    recordsBelow(directory, DATABASES.nb.name).includes(write) && clusterIds.every((id) => followed().includes(id));
  await waitFor(isFollowing, { what: "the continuous backup to follow the rebuilt clusters", pauseMs });
  return new Set(followed());
}
