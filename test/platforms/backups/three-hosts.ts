/** Three hosts that each run a Northbound member, a Southbound member and a relay, and the backups of their site. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { listStreams } from "../../../packages/backup/src/catalogue/edge/streams.ts";
import { readSite } from "../../../packages/cluster/src/index.ts";
import { clientRemote } from "../../../packages/cluster/src/site/client-remote.ts";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "../../../packages/cluster/src/site/profile.ts";
import { formatEndpoint, parseEndpoint } from "../../../packages/ovsdb/src/core.ts";
import {
  type OvsdbCluster,
  type OvsdbServer,
  ovsdbTransact,
  SCHEMAS,
  startCluster,
  startStandalone,
  waitFor,
} from "../../../packages/testkit/src/index.ts";
import { expect, onTestFinished } from "vitest";
import { runOvnha } from "../../../packages/cli/src/program.ts";
import { fakeTerminal, run } from "../../../packages/cli/test/support/terminal.ts";
import { routes } from "./routes.ts";

export const HOSTS: readonly number[] = [0, 1, 2];

export type ThreeHosts = AsyncDisposable &
  Readonly<Record<DatabaseKey, OvsdbCluster>> & { readonly relays: readonly OvsdbServer[] };

/** The hosts whose members are down, and the hosts whose relays are down. */
export type Outage = { readonly members: readonly number[]; readonly relays: readonly number[] };

export async function startHosts(): Promise<ThreeHosts> {
  const [nb, sb] = await Promise.all([
    startCluster({ schema: SCHEMAS.northbound }),
    startCluster({ schema: SCHEMAS.southbound }),
  ]);
  const relayOf = { database: sb.database, remotes: sb.remote };
  const relays = await Promise.all(HOSTS.map(() => startStandalone({ relayOf })));
  const dispose = async (): Promise<void> => {
    for (const part of [...relays, nb, sb]) await part[Symbol.asyncDispose]();
  };
  return { nb, sb, relays, [Symbol.asyncDispose]: dispose };
}

/** Makes the entries of a site file reach the hosts' servers. */
export async function routeSite(hosts: ThreeHosts, path: string): Promise<void> {
  const site = await readSite(path);
  routes.clear();
  for (const key of DATABASE_KEYS) {
    const unused = { members: [...hosts[key].members], relays: [...hosts.relays] };
    for (const entry of site.members.filter(({ serves }) => serves.includes(key))) {
      const server = unused[entry.relays?.includes(key) === true ? "relays" : "members"].shift();
      routes.set(formatEndpoint(parseEndpoint(clientRemote(entry, key))), server!.unix);
    }
    expect(unused.members).toEqual([]);
  }
}

/** Stops the servers of an outage, and starts all others. A leader hands over first, so that no test waits for an election. */
export async function applyOutage(hosts: ThreeHosts, { members, relays }: Outage): Promise<void> {
  const clusters = [hosts.nb, hosts.sb];
  await Promise.all([...clusters.map((cluster) => cluster.startAll()), ...hosts.relays.map((relay) => relay.start())]);
  for (const index of relays) await hosts.relays[index]!.kill();
  for (const index of members) await Promise.all(clusters.map((cluster) => cluster.member(index).exitGracefully()));
}

/** Commits a row with a new name to both databases, and returns that name. */
export async function write(hosts: ThreeHosts): Promise<string> {
  const name = randomUUID();
  for (const cluster of [hosts.nb, hosts.sb]) {
    const leader = cluster.member(await cluster.waitForLeader());
    await ovsdbTransact(leader.remote, cluster.database, [{ op: "insert", table: "Address_Set", row: { name } }]);
  }
  return name;
}

/** The nightly backup must contain the latest write to both databases, without any warning about the members. */
export async function expectNightlyBackup(hosts: ThreeHosts, site: string): Promise<void> {
  const name = await write(hosts);
  const into = join(dirname(site), "nightly");
  const { code, out, err } = await run("backup", "take", "--gzip", "--site", site, "--into", into, "--json");
  expect(code, out + err).toBe(0);
  const { backups } = JSON.parse(out);
  const good = { verified: true, manifest: { source: { model: "clustered", warnings: [], mayBeOld: false } } };
  expect(backups).toMatchObject([good, good]);
  for (const { path } of backups) expect(gunzipSync(readFileSync(path)).toString()).toContain(name);
}

export type ContinuousBackup = {
  /** Commits a write, and waits until the files of both databases contain it and cover a later time. */
  expectCurrent(): Promise<void>;
  stop(): Promise<void>;
};

/** Runs `backup take --follow` until it is stopped or the test ends. */
export function startContinuousBackup(hosts: ThreeHosts, site: string): ContinuousBackup {
  const into = join(dirname(site), "followed");
  const terminal = fakeTerminal();
  const exit = runOvnha(["backup", "take", "--follow", "--site", site, "--into", into], terminal);
  const stop = async (): Promise<void> => {
    terminal.abort();
    expect(await exit, terminal.errors()).toBe(0);
  };
  onTestFinished(stop);
  const expectCurrent = async (): Promise<void> => {
    const name = await write(hosts);
    const writtenMs = Date.now();
    const isCovered = async (key: DatabaseKey): Promise<boolean> =>
      (await listStreams(into)).some(
        ({ path, state }) =>
          state.database === DATABASE_NAMES[key] &&
          state.currentMs >= writtenMs &&
          readFileSync(path, "utf8").includes(name),
      );
    for (const key of DATABASE_KEYS)
      await waitFor(() => isCovered(key), { what: `${key} to cover the write` }).catch((cause: unknown) => {
        throw new Error(`the continuous backup of ${key} has stalled:\n${terminal.errors()}`, { cause });
      });
  };
  return { expectCurrent, stop };
}

/** Both backups must go on when an outage begins, and the continuous backup must also start during it. */
export async function expectBackupsDuring(hosts: ThreeHosts, site: string, outage: Outage): Promise<void> {
  await applyOutage(hosts, { members: [], relays: [] });
  const running = startContinuousBackup(hosts, site);
  await running.expectCurrent();
  await applyOutage(hosts, outage);
  await expectNightlyBackup(hosts, site);
  await running.expectCurrent();
  await running.stop();
  await startContinuousBackup(hosts, site).expectCurrent();
}
