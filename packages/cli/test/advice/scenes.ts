/** Faults of real servers, for which `ovnha doctor` prints a command. */
import { randomUUID } from "node:crypto";
import { appendFileSync, copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RawJson, rawCall, waitFor } from "@ovnha/testkit";
import { recordOf } from "@ovnha/testkit/lab/content";
import { fault, foundingDisaster, type Loopback, type LoopbackServer } from "@ovnha/testkit/loopback";
import { createJoiningFile, fileFact } from "@ovnha/testkit/ovsdb-tool";
import { expect } from "vitest";

/** Runs `ovnha` with the site file of the lab, and returns its exit code. */
export type Ovnha = (...args: string[]) => Promise<number>;

export type Scene = {
  /** The test file that runs it. Five scenes of a file run at the same time. */
  readonly part: "down" | "leaving" | "lost" | "damaged" | "ids";
  /** Default: only Northbound. */
  readonly hasBoth?: true;
  /** Only the first sample after the fault shows a finding. */
  readonly isSeenOnce?: true;
  readonly make: (lab: Loopback, ovnha: Ovnha) => Promise<unknown>;
  /** What the advice tells a person to do before the command. */
  readonly byHand?: { readonly says: string; readonly does: (lab: Loopback) => void };
};

export const SCENES = {
  "a member is down": { part: "down", hasBoth: true, make: (lab) => fault(lab, "dead", "m3") },
  "two members are down": { part: "down", make: (lab) => kill(lab, "m2", "m3") },
  "all members are down": { part: "down", make: (lab) => fault(lab, "power-cut") },
  "a member is frozen": { part: "down", make: (lab) => fault(lab, "hung", "m3") },
  "a member leaves without a quorum": {
    part: "leaving",
    async make(lab) {
      await kill(lab, "m2", "m3");
      const last = lab.server("m1");
      await waitFor(async () => (await last.status()).includes("Leader: unknown"), { what: "no leader" });
      await control(last, "cluster/leave");
    },
  },
  "another timer is expected": {
    part: "down",
    make: async (lab) => addToSite(lab, { expected: { electionTimerMs: 2_000 } }),
  },
  "a member has left": { part: "leaving", make: leave },
  "a member has left and is down": {
    part: "leaving",
    async make(lab) {
      addToSite(lab, { expected: { members: 3 } });
      await leave(lab);
      await kill(lab, "m3");
    },
  },

  "two disks are wiped": {
    part: "lost",
    hasBoth: true,
    async make(lab) {
      for (const member of ["m2", "m3"]) await fault(lab, "wiped", member);
    },
  },
  "an old file is put back": {
    part: "lost",
    async make(lab, ovnha) {
      await ovnha("doctor");
      await fault(lab, "old-file", "m3");
    },
  },
  "a record is damaged": { part: "damaged", make: (lab) => edit(lab, (text) => text.replace("write_", "wrote_")) },
  "the last record is torn": {
    part: "damaged",
    make: (lab) => edit(lab, (text) => text + recordOf({ note: "x".repeat(100) }).slice(0, -50)),
  },
  "the last entry is not committed": {
    part: "damaged",
    make: (lab) => edit(lab, (text) => text + entry(lastOf(text).term, lastOf(text).index + 1, {})),
  },
  "committed entries are missing": {
    part: "damaged",
    async make(lab) {
      await edit(lab, (text) => text + recordOf({ commit_index: 9_999 }));
      await expect(lab.server("m3").service("start")).rejects.toThrow();
    },
  },
  "a file does not list its own server": {
    part: "leaving",
    async make(lab) {
      const others = ["m1", "m2"].map((member) => lab.server(member));
      const listed = await Promise.all(
        others.map(async ({ file, address }) => [await fileFact("db-sid", file), address]),
      );
      await edit(lab, (text) => {
        const { term, index } = lastOf(text);
        return text + recordOf({ term, index: index + 1, servers: Object.fromEntries(listed) });
      });
    },
  },
  "a committed entry is overwritten": {
    part: "damaged",
    make: (lab) => edit(lab, (text) => text + entry(lastOf(text).term, 3, {})),
  },
  "a file is deleted under its server": { part: "lost", make: async (lab) => rmSync(lab.server("m3").file) },
  "no member can apply an entry": {
    part: "lost",
    async make(lab) {
      await fault(lab, "power-cut");
      const servers = lab.servers("nb");
      const rows = { Address_Set: { [randomUUID()]: null } };
      const eid = randomUUID();
      // An election can leave the logs with different ends, so only the longest logs get the entry.
      const ends = servers.map(({ file }) => lastOf(readFileSync(file, "utf8")));
      const { term, index } = ends.reduce((one, other) => (other.index > one.index ? other : one));
      for (const [at, { file }] of servers.entries())
        if (ends[at]?.index === index)
          appendFileSync(file, entry(term, index + 1, rows, eid) + recordOf({ commit_index: index + 1 }));
      await Promise.all(servers.map((server) => server.service("start")));
    },
  },

  "a wiped member has joined again": { part: "ids", isSeenOnce: true, make: (lab) => rejoin(lab, "m3") },
  "old ids outnumber the members": {
    part: "ids",
    async make(lab) {
      for (const member of ["m2", "m2"]) await rejoin(lab, member);
      await kill(lab, "m3");
    },
  },
  "two wiped members have made a second cluster": { part: "ids", make: foundingDisaster },
  "a member was removed while it was down": {
    part: "leaving",
    async make(lab) {
      await remove(lab);
      await lab.server("m3").service("start");
    },
  },
  "a join file names no member": {
    part: "ids",
    async make(lab) {
      await remove(lab);
      await fault(lab, "wiped", "m3");
      const server = lab.server("m3");
      await createJoiningFile(server.file, server.database, server.address, [`tcp:${lab.addHost().ip}:7643`]);
      await server.service("start");
    },
  },
  "a file is copied to another member": {
    part: "ids",
    async make(lab) {
      await kill(lab, "m3");
      copyFileSync(lab.server("m2").file, lab.server("m3").file);
    },
    byHand: { says: "move its database file", does: (lab) => rmSync(lab.server("m3").file) },
  },
  "all disks are wiped": {
    part: "lost",
    async make(lab, ovnha) {
      addToSite(lab, { backups: join(lab.folder, "m1", "log") });
      await waitFor(async () => (await ovnha("backup", "take")) === 0, { what: "a backup" });
      for (const member of lab.members) await fault(lab, "wiped", member);
      for (const server of lab.servers("nb")) await server.join();
    },
  },
} as const satisfies Readonly<Record<string, Scene>>;

export type SceneName = keyof typeof SCENES;

async function kill(lab: Loopback, ...members: readonly string[]): Promise<void> {
  for (const member of members) await fault(lab, "dead", member);
}

function control({ run, database }: LoopbackServer, command: string, ...args: readonly string[]): Promise<unknown> {
  return rawCall(`unix:${run}.ctl`, command, [database, ...args]);
}

function addToSite({ path }: Loopback, keys: object): void {
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...keys }));
}

async function leave(lab: Loopback): Promise<void> {
  const server = lab.server("m3");
  await control(server, "cluster/leave");
  await waitFor(() => readFileSync(server.file, "utf8").includes('"note":"left"'), { what: "m3 to leave" });
}

/** Stops m3, and removes its id from the cluster. */
async function remove(lab: Loopback): Promise<void> {
  const { address } = lab.server("m3");
  await kill(lab, "m3");
  const isRemoved = async (): Promise<boolean> => {
    const leader = await lab.leader();
    if (!(await leader.status()).includes(address)) return true;
    await control(leader, "cluster/kick", address);
    return false;
  };
  await waitFor(isRemoved, { what: "the removal of m3" });
}

async function rejoin(lab: Loopback, member: string): Promise<void> {
  await fault(lab, "wiped", member);
  await lab.server(member).join();
  await lab.writeToAll();
}

/** Stops m3, and changes its file. */
async function edit(lab: Loopback, change: (text: string) => string): Promise<void> {
  await kill(lab, "m3");
  const { file } = lab.server("m3");
  writeFileSync(file, change(readFileSync(file, "utf8")));
}

function lastOf(text: string): { readonly term: number; readonly index: number } {
  return JSON.parse(text.split("\n").findLast((line) => line.includes('"index":')) ?? "{}");
}

function entry(term: number, index: number, rows: Readonly<Record<string, RawJson>>, eid = randomUUID()): string {
  return recordOf({ term, index, eid, data: [null, { ...rows, _is_diff: true }] });
}
