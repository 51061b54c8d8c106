/** Whether ovn-northd runs and keeps up: its state on the members, and the sequence numbers of both databases. */
import { localRunner } from "@ovnha/runner";
import { DATABASE_OF } from "../../../site/targets.ts";
import type { Observation } from "../../types.ts";
import { globalRowOf } from "../global-row.ts";
import type { MemberClients, ServiceReading } from "../types.ts";
import { readClients } from "./northd.ts";
import { type Asked, askRows, type Reach } from "./questions.ts";

/** A question that failed after this time, in ms, shows a host that keeps commands waiting. */
const WAY_MS = 5_000;

/** Begins one reading. `before`: as in {@link askRows}. */
export function askReading(reach: Reach, before?: Observation): Asked<ServiceReading> {
  const northRows = askRows(reach, DATABASE_OF.nb, [{ table: "NB_Global" }], before);
  const southRows = askRows(reach, DATABASE_OF.sb, [{ table: "SB_Global", columns: ["nb_cfg"] }], before);
  const clients = askClients(reach, before);
  // Only an abort rejects it, after which the reading may never be finished.
  clients.catch(() => {});
  return async (observation) => {
    const [north, south, members] = await Promise.all([northRows(observation), southRows(observation), clients]);
    const southCfg = globalRowOf(south?.[0]?.[0])?.nbCfg;
    return { atMs: Date.now(), members, north: globalRowOf(north?.[0]?.[0]), southCfg };
  };
}

/** Returns no member if ovn-northd runs on none of them. */
async function askClients({ site, targets, signal }: Reach, before: Observation | undefined): Promise<MemberClients[]> {
  const seen = before?.databases.find(({ database }) => database === DATABASE_OF.nb)?.members ?? [];
  const asked = site.members.flatMap((member) => {
    const target = targets.get(DATABASE_OF.nb)?.find((each) => each.member === member.name);
    if (target === undefined) return [];
    const status = seen.find((each) => each.member === member.name)?.status;
    // A host that has just kept the observation waiting would do so again.
    const isLost = target.runner !== undefined && status?.ok === false && status.tookMs >= WAY_MS;
    const runner = isLost || target.control === undefined ? undefined : (target.runner ?? localRunner());
    return { member: member.name, read: readClients(site, member, runner, signal) };
  });
  const all = await Promise.all(asked.map(({ read }) => read));
  if (all.every((clients) => clients === undefined)) return [];
  // The instance of a member that cannot be asked may be the one that works.
  return asked.map(({ member }, index) => all[index] ?? { member, state: "unknown", cutOff: [] });
}
