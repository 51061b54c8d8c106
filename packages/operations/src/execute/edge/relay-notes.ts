/** Reports whether the relays serve a database again after a repair. Their clients get no updates until then. */
import { setTimeout as pause } from "node:timers/promises";
import type { DatabaseKey, SiteMember } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import type { Plan } from "../../plan/plan.ts";
import { serverRef } from "../../plan/server.ts";
import { type Places, placesOf } from "../../survey/edge/places.ts";
import { askServer, callServer } from "../../survey/edge/servers.ts";
import type { ExecuteOptions } from "./run.ts";

/** A relay reconnects within 8 s by default. Waiting for Kolla's 60 s would delay the keeper's next repair. */
const WAIT_MS = 10_000;
const RETRY_MS = 500;
const NO_ROW = ["_uuid", "==", ["uuid", "00000000-0000-0000-0000-000000000000"]];

/** Waits briefly for the relays of the databases that a plan has verified, and returns a note if there are any. */
export async function relayNotes({ steps }: Plan, { site, runners, signal }: ExecuteOptions): Promise<string[]> {
  const relays = site.members
    .flatMap((member) => (member.relays ?? []).map((key) => ({ member, key })))
    .filter(({ key }) => steps.some(({ id }) => id === `prove.${key}`));
  if (relays.length === 0) return [];
  const deadline = AbortSignal.timeout(WAIT_MS);
  const places = placesOf(site, runners, AbortSignal.any([deadline, ...(signal ? [signal] : [])]));
  const waits = relays.map(async ({ member, key }) => {
    while (!(await isServing(places, member, key).catch(() => false))) {
      if (deadline.aborted || signal?.aborted === true) return [member.name];
      await pause(RETRY_MS);
    }
    return [];
  });
  const lagging = [...new Set((await Promise.all(waits)).flat())];
  if (lagging.length === 0) return [`relays: ${plural(relays.length, "relay")} connected and up to date`];
  return [
    `relays: ${lagging.join(", ")} not connected yet, so their clients get no updates. ` +
      "A running relay reconnects by itself, on Kolla within 60 s. Check with `ovnha doctor` after that",
  ];
}

/**
 * A relay claims to be connected for 30 s after it has lost its source. However, it forwards a write only once it has the source's
 * rows, so the answer to an update of no row proves both.
 */
async function isServing({ tools, tls }: Places, member: SiteMember, key: DatabaseKey): Promise<boolean> {
  const [host, server] = [tools(member.name), serverRef(member, key)];
  if ((await askServer(host, server, tls))?.connected !== true) return false;
  const update = { op: "update", table: `${key.toUpperCase()}_Global`, where: [NO_ROW], row: {} };
  await callServer(host, server, ["transact", [server.databaseName, update]], tls);
  return true;
}
