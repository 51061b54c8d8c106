/** Measures a lab for the oracle, with raw JSON-RPC and by reading files as text. */
import { statSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { SiteDatabase } from "../site.ts";
import { waitFor } from "../wait-for.ts";
import { rowsOn, writesInFile, writesOn } from "./content.ts";
import type { Loopback } from "./loopback.ts";
import { complaints, type DatabaseState, type Demand, type LabState } from "./oracle.ts";
import { type LoopbackServer, textOf } from "./server.ts";

/** A cluster that can elect a leader usually does so within this time. */
const ELECTION_MS = 4_000;
const REPLICATION_MS = 1_500;

/** Measures all databases. It tries a write in each. */
export async function stateOf(lab: Loopback): Promise<LabState> {
  const databases = await Promise.all(lab.keys.map((key) => databaseState(lab, key)));
  const works = databases.every(({ serving }) => serving.length > 0);
  return {
    members: lab.members.length,
    databases,
    foreign: await Promise.all(lab.foreign.map(fingerprint)),
    isTranslating: lab.hasNorthd ? works && (await succeeds(lab.translated(REPLICATION_MS))) : undefined,
  };
}

/** Measures until the oracle has no complaint, because an election may be under way. Returns the last complaints and state. */
export async function complaintsAbout(
  lab: Loopback,
  before: LabState,
  demand: Demand,
  deadlineMs = 60_000,
): Promise<{ readonly found: string[]; readonly state: LabState }> {
  const endMs = Date.now() + deadlineMs;
  const final = async (): Promise<{ found: string[]; state: LabState } | undefined> => {
    const state = await stateOf(lab);
    const found = complaints(before, state, demand);
    if (found.length === 0 || Date.now() >= endMs) return { found, state };
    await setTimeout(REPLICATION_MS);
    return undefined;
  };
  return waitFor(final, { what: "the state of the lab", deadlineMs: deadlineMs + 60_000 });
}

/** Tries a write, unless too few servers run. Returns its name if it was acknowledged. */
export async function tryWrite(lab: Loopback, key: SiteDatabase): Promise<string | undefined> {
  const awake = lab.servers(key).filter((server) => server.isAwake());
  return lab.write(key, awake.length > lab.members.length / 2 ? ELECTION_MS : 0).catch(() => undefined);
}

async function databaseState(lab: Loopback, key: SiteDatabase): Promise<DatabaseState> {
  const written = await tryWrite(lab, key);
  const members = await Promise.all(
    lab.servers(key).map(async (server) => {
      // A server with a full disk returns rows that it has not stored.
      const has = async (name: string): Promise<boolean> =>
        (await writesOn(server)).includes(name) && writesInFile(server).includes(name);
      const serves =
        written !== undefined &&
        server.isAwake() &&
        (await succeeds(waitFor(() => has(written), { what: written, deadlineMs: REPLICATION_MS })));
      return { server, serves, row: await server.row(), served: await writesOn(server), stored: writesInFile(server) };
    }),
  );
  const serving = members.filter(({ serves }) => serves);
  const leaders = members.filter(({ row, served }) => row?.leader && row.connected && served.length > 0);
  const leader = (serving.find(({ row }) => row?.leader) ?? serving[0])?.server;
  const rows = new Set(leader === undefined ? lab.rows[key] : await rowsOn(leader));
  return {
    key,
    serving: serving.map(({ server }) => server.host.name),
    copies: members.filter(({ stored }) => stored.length > 0).map(({ server }) => server.host.name),
    stored: lab.acknowledged[key].filter((name) => members.some(({ stored }) => stored.includes(name))),
    served: lab.acknowledged[key].filter((name) => serving.every(({ served }) => served.includes(name))),
    missingRows: lab.rows[key].filter((row) => !rows.has(row)),
    clusters: new Set(leaders.map(({ row }) => row?.cid)).size,
    configured: leader === undefined ? 0 : await configured(leader),
  };
}

async function fingerprint(server: LoopbackServer): Promise<string> {
  if (!server.isAwake()) return `${server.remote}: stopped`;
  return `${server.remote}: ${JSON.stringify({
    pid: server.pid(),
    inode: statSync(server.file, { throwIfNoEntry: false })?.ino,
    // Elections add records too, but none with data.
    transactions: textOf(server.file).match(/"data":/g)?.length,
    servers: await configured(server),
  })}`;
}

async function configured(server: LoopbackServer): Promise<number> {
  return (await server.status()).match(/^ {4}\w{4} \(\w{4} at /gm)?.length ?? 0;
}

function succeeds(promise: Promise<unknown>): Promise<boolean> {
  return promise.then(
    () => true,
    () => false,
  );
}
