/** The right of one member to go down: a claim that outlives its process, until the member is back or the time is over. */
import { observe } from "@ovnha/cluster";
import { ClusterError, type Observation, type Site } from "@ovnha/cluster/core";
import { placesOf } from "../../execute/edge/places.ts";
import type { Hold } from "../claim.ts";
import type { Protection } from "./protect.ts";
import { isBack, readStarts } from "./starts.ts";

/** A command such as `reboot` returns before the servers stop. They get this long to do so, in ms. */
const GRACE_MS = 90_000;

/** It is renewed until it is disposed. From then on, the next operation ends it if the member is back. */
export interface GateHold extends AsyncDisposable {
  /** Gives the right back: the member will not go down. */
  release(): Promise<void>;
  /**
   * Call it when the work on the member is over. Releases the hold if the member is back, and shortens it to 90 s if all
   * servers answer. Returns how long it lasts at most, in ms.
   */
  finish(): Promise<number>;
}

/** Turns the operation lock into a hold. @throws ClusterError `UNREACHABLE` if too few hosts store it. */
export async function holdOf(
  lock: Protection,
  site: Site,
  seen: Observation,
  { member, forMs }: Omit<Hold, "candidates">,
): Promise<GateHold> {
  const places = placesOf(site, undefined, undefined);
  const starts = await readStarts(site, places, seen);
  const servers = seen.databases.flatMap(({ members }) => members);
  const candidates = (member === undefined ? site.members.map(({ name }) => name) : [member]).flatMap((name) => {
    const own = starts.filter((found) => found.member === name);
    const isWhole = own.length > 0 && own.length === servers.filter((server) => server.member === name).length;
    return isWhole ? [own.map(({ database, address, start }) => ({ database, address, start }))] : [];
  });
  const hold = { member, forMs, candidates };
  const release = async (): Promise<void> => void (await lock.change({ hold: undefined }));
  if (!(await lock.change({ hold })) || !(await lock.isHeld())) {
    await release();
    throw new ClusterError(
      "UNREACHABLE",
      "too few hosts have stored the hold; check the free space of their database folders, and try again",
    );
  }
  const finish = async (): Promise<number> => {
    const now = await observe(site, { databases: seen.databases.map(({ database }) => database), extras: [] });
    const started = await readStarts(site, places, now);
    if (isBack(hold, started, now)) return release().then(() => 0);
    const leftMs = started.length === starts.length ? Math.min(forMs, GRACE_MS) : forMs;
    await lock.change({ hold: { ...hold, forMs: leftMs } });
    return leftMs;
  };
  return { release, finish, [Symbol.asyncDispose]: async () => lock[Symbol.asyncDispose]() };
}
