/** What a survey shows of ovn-northd. */
import type { MemberClients, ServiceReading } from "@ovnha/cluster/core";
import { globalRowOf, readClients, readStoppedNorthd } from "@ovnha/cluster/internal";
import type { Json } from "@ovnha/client";
import { z } from "zod";
import type { NorthdState } from "../facts.ts";
import type { Places } from "./places.ts";

/** Returns the state of the instance on each of these members. One without a known control socket is left out, unless it is stopped. */
export async function readNorthd(
  { site, tools }: Places,
  names: readonly string[],
): Promise<Record<string, NorthdState>> {
  const all = site.members.map(async (member): Promise<[string, NorthdState][]> => {
    const { runner, signal } = names.includes(member.name) ? tools(member.name) : {};
    if ((await readStoppedNorthd(site, member, runner, signal)) !== undefined) return [[member.name, "stopped"]];
    const clients = await readClients(site, member, runner, signal);
    return clients === undefined ? [] : [[member.name, stateOf(clients)]];
  });
  return Object.fromEntries((await Promise.all(all)).flat());
}

function stateOf({ state, cutOff }: MemberClients): NorthdState {
  return state !== "paused" && cutOff.length > 0 ? "cut off" : state;
}

const results = z.array(z.object({ rows: z.array(z.unknown()).optional() }));

/** Returns the row of NB_Global or SB_Global that the last operation of a transaction has selected. */
export function globalRowIn(reply: Json): ServiceReading["north"] {
  return globalRowOf(results.parse(reply).at(-1)?.rows?.[0]);
}
