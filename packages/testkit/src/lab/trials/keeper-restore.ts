/** A trial in which every member is wiped, and the keeper restores the continuous backup. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../wait-for.ts";
import { type Lab, pauseMs } from "../lab.ts";
import type { Operator } from "../operator.ts";
import { recordsBelow } from "../oracle/evidence.ts";
import { DATABASES, KEYS, type Key, type Server } from "../server.ts";
import { SHORT_EVIDENCE_S } from "./running-keeper.ts";
import type { Trial } from "./trial.ts";

const PATIENCE_MS = 360_000;

export type BeforeCut = { readonly writes: readonly string[]; readonly clusterIds: readonly string[] };
const beforeCuts = new WeakMap<Lab, BeforeCut>();

export const KEEPER_RESTORE: Trial = {
  about: "after protect --continuous, all members are wiped and bootstrap an empty cluster; no command is typed",
  losesNoPacket: true,
  async damage(lab) {
    lab.operator.siteText += `keeper: { may: [contain, rebuild, restore], evidenceSeconds: ${SHORT_EVIDENCE_S} }\n`;
    await lab.operator.must("protect", "--continuous", "--yes");
    beforeCuts.set(lab, await wipeAllMembers(lab));
  },
  act: (lab) => expectRestore(lab, lab.operator, beforeCuts.get(lab) as BeforeCut),
};

/** Cuts the members' power during writes, and boots them with empty disks. */
export async function wipeAllMembers(lab: Lab): Promise<BeforeCut> {
  const clusterIds = await runningClusters(lab);
  await lab.moreWrites(5);
  await Promise.all(lab.members.map((host) => host.powerOff()));
  // The writer pauses for a second after each write, so only the last one can be from the final second.
  const writes = lab.acknowledged().slice(0, -1);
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

/** Waits until the keeper on this operator's host has restored the site, and verifies the writes and the continuous backup. */
export async function expectRestore(lab: Lab, operator: Operator, { writes, clusterIds }: BeforeCut): Promise<void> {
  await expectHealing(lab, operator, /done: \(restore\).* idle/s);
  assert.match(
    await journal(operator),
    /refusing to back up cluster/,
    "the continuous backup never met the empty cluster",
  );

  const select = { op: "select", table: "Address_Set", where: [], columns: ["name"] };
  const [rows = []] = await firstServer(lab, "nb").transact([select]);
  const missing = writes.filter((name) => !rows.some((row) => row["name"] === name));
  assert.deepEqual(missing, [], `${missing.length} writes from before the last second are lost`);
  lab.note(`all ${writes.length} writes from before the last second are back`);
  await expectBackupFollows(lab, operator, [...clusterIds, ...(await runningClusters(lab))]);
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

/** Verifies that a new write reaches the continuous backup, and that its files are of exactly these clusters. */
async function expectBackupFollows(lab: Lab, operator: Operator, clusterIds: readonly string[]): Promise<void> {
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
  assert.deepEqual(new Set(followed()), new Set(clusterIds), "the continuous backup has a file of the empty cluster");
}
