/** What a survey shows of ovn-northd. */
import type { MemberClients, ServiceReading } from "@ovnha/cluster/core";
import { globalRowOf, readClients } from "@ovnha/cluster/internal";
import type { Json } from "@ovnha/ovsdb";
import { z } from "zod";
import type { NorthdState } from "../facts.ts";
import type { Places } from "./places.ts";

/** Returns the state of the instance on each of these members. Members without a known control socket are left out. */
export async function readNorthd(
  { site, tools }: Places,
  names: readonly string[],
): Promise<Record<string, NorthdState>> {
  const all = site.members.map((member) => {
    const host = names.includes(member.name) ? tools(member.name) : undefined;
    return readClients(site, member, host?.runner, host?.signal);
  });
  return Object.fromEntries((await Promise.all(all)).flatMap((one) => (one ? [[one.member, stateOf(one)]] : [])));
}

function stateOf({ state, cutOff }: MemberClients): NorthdState {
  return state !== "paused" && cutOff.length > 0 ? "cut off" : state;
}

const results = z.array(z.object({ rows: z.array(z.unknown()).optional() }));

/** Returns the row of NB_Global or SB_Global that the last operation of a transaction has selected. */
export function globalRowIn(reply: Json): ServiceReading["north"] {
  return globalRowOf(results.parse(reply).at(-1)?.rows?.[0]);
}
