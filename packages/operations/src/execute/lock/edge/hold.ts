/** The right of one member to go down: a claim that outlives its process, until the member is back or the time is over. */
import { observe } from "@ovnha/cluster";
import { ClusterError, type Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { placesOf } from "../../../survey/edge/places.ts";
import type { Hold } from "../claim.ts";
import type { Protection } from "./protect.ts";
import { isBack, readStarts, type Started } from "./starts.ts";

/** A command such as `reboot` returns before the servers stop. They get this long to do so, in ms. */
const GRACE_MS = 90_000;

/** It is renewed until it is disposed. From then on, the next operation ends it if the member is back. */
export interface GateHold extends AsyncDisposable {
  /** Gives the right back: the member will not go down. */
  release(): Promise<void>;
  /**
   * Call it when the work on the member is over. Shortens the hold to 90 s if all servers answer, and releases it if the
   * member is back and its host does not reboot. Returns how long it lasts at most, in ms.
   */
  finish(): Promise<number>;
}

/** Turns the operation lock into a hold. @throws ClusterError `UNREACHABLE` if too few hosts store it. */
export async function holdOf(
  lock: Protection,
  site: Site,
  seen: Observation,
  { member, forMs }: Omit<Hold, "candidates">,
  mayReboot: boolean,
): Promise<GateHold> {
  const places = placesOf(site, undefined, undefined);
  const starts = await readStarts(places, seen);
  const servers = seen.databases.flatMap(({ members }) => members);
  const candidatesIn = (runs: readonly Started[]): Hold["candidates"] =>
    (member === undefined ? site.members.map(({ name }) => name) : [member]).flatMap((name) => {
      const own = runs.filter((found) => found.member === name);
      const isWhole = own.length > 0 && own.length === servers.filter((server) => server.member === name).length;
      return isWhole ? [own.map(({ database, address, start }) => ({ database, address, start }))] : [];
    });
  const hold = { member, forMs, candidates: candidatesIn(starts) };
  const release = async (): Promise<void> => void (await lock.change({ hold: undefined }));
  if (!(await lock.change({ hold })) || !(await lock.isHeld())) {
    await release();
    throw new ClusterError(
      "UNREACHABLE",
      "too few members could store the maintenance reservation. Check the free space in their data directories, and try again",
    );
  }
  const finish = async (): Promise<number> => {
    const now = await observe(site, { databases: seen.databases.map(({ database }) => database), extras: [] });
    const started = await readStarts(places, now);
    if (!mayReboot && isBack(hold, started, now)) return release().then(() => 0);
    if (started.length !== starts.length) return forMs;
    // An upgrade may have restarted the servers before the reboot, which has not stopped them yet.
    const candidates = mayReboot ? candidatesIn(started) : hold.candidates;
    const leftMs = Math.min(forMs, GRACE_MS);
    await lock.change({ hold: { member, forMs: leftMs, candidates } });
    return leftMs;
  };
  return { release, finish, [Symbol.asyncDispose]: async () => lock[Symbol.asyncDispose]() };
}
