/**
 * Whether ovn-northd runs and keeps up. An idle database does not show that it is dead, so its control socket is asked. Its
 * lock is never requested: OVSDB cannot show the holder of a lock without queueing for it.
 */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { ClusterError, type Observation, type Site, unixctl, unixctlThrough } from "@ovnha/cluster";
import { DATABASE_OF } from "@ovnha/cluster/core";
import type { NorthdSample } from "@ovnha/cluster/metrics";
import { z } from "zod";
import { type Reach, selectAll, type Target } from "./reach.ts";

type State = "active" | "standby" | "paused" | "stopped" | "silent" | "unknown";

/** It answers between two computations. A longer one makes it "silent", which is not an alarm by itself. */
const STATUS_MS = 1_000;
/** A question that failed after this time, in ms, shows a host that keeps commands waiting. */
const WAY_MS = 5_000;

const globalRow = z.object({
  nb_cfg: z.number(),
  sb_cfg: z.number(),
  nb_cfg_timestamp: z.number(),
  sb_cfg_timestamp: z.number(),
  options: z.tuple([z.literal("map"), z.array(z.tuple([z.string(), z.string()]))]),
});

/** The state of ovn-northd by member. Empty if it does not run on the members. */
export type NorthdStates = Readonly<Record<string, State>>;

/** Asks each ovn-northd. `before`: an observation that has just ended; without it, the questions can share commands with one. */
export async function askNorthds(reach: Reach, before?: Observation): Promise<NorthdStates> {
  const targets = runsOnMembers(reach.site) ? (reach.targets.get(DATABASE_OF.nb) ?? []) : [];
  const members = before?.databases.find(({ database }) => database === DATABASE_OF.nb)?.members ?? [];
  const ask = async (target: Target): Promise<readonly [string, State]> => {
    const status = members.find(({ member }) => member === target.member)?.status;
    // A host that has just kept the observation waiting would do so again.
    const isLost = target.runner !== undefined && status?.ok === false && status.tookMs >= WAY_MS;
    return [target.member, isLost ? "unknown" : await stateAt(target, reach.signal)];
  };
  return Object.fromEntries(await Promise.all(targets.map(ask)));
}

/** Returns whether an ovn-northd works on any member, or may be busy with it. */
export function isAnyRunning(states: NorthdStates): boolean {
  return Object.values(states).some((state) => state === "active" || state === "standby" || state === "silent");
}

/** `known`: the states, if they were asked already. */
export async function readNorthd(reach: Reach, observation: Observation, known?: NorthdStates): Promise<NorthdSample> {
  const [tables, states] = await Promise.all([
    selectAll(reach, observation, DATABASE_OF.nb, { NB_Global: Object.keys(globalRow.shape) }),
    known ?? askNorthds(reach, observation),
  ]);
  const row = globalRow.optional().parse(tables?.[0]?.[0]);
  const all = Object.values(states);
  // ovn-northd writes this option when it first runs. Databases that it never served do not miss it.
  const isMissed = row?.options[1].some(([key]) => key === "northd_internal_version") === true;
  const isDown = isMissed && all.length > 0 && !all.includes("unknown");
  return {
    states,
    isUp: isAnyRunning(states) || (isDown ? false : undefined),
    progress: row && { nbCfg: row.nb_cfg, sbCfg: row.sb_cfg, translationMs: translationMs(row) },
  };
}

/** ovn-northd sets both times: when it sees a new `nb_cfg`, and when Southbound has committed it (ovn-nb(5)). */
function translationMs(row: z.infer<typeof globalRow>): number | undefined {
  const tookMs = row.sb_cfg_timestamp - row.nb_cfg_timestamp;
  return row.sb_cfg === row.nb_cfg && row.nb_cfg_timestamp > 0 && tookMs >= 0 ? tookMs : undefined;
}

/** Servers in a container or a snap that the profile does not know may have ovn-northd in another one. */
function runsOnMembers({ profile, members }: Site): boolean {
  return (
    profile.northd === true &&
    members.every(
      ({ tools, databases }) =>
        (databases.nb.toolPrefix ?? []).length === 0 && (tools.kind !== "pod" || profile.pods !== undefined),
    )
  );
}

async function stateAt({ control, runner }: Target, signal: AbortSignal): Promise<State> {
  if (control === undefined) return "unknown";
  const folder = dirname(control);
  const limits = { timeoutMs: STATUS_MS, signal };
  try {
    const appctl = ["env", `OVN_RUNDIR=${folder}`, "ovn-appctl"];
    const northd =
      runner === undefined
        ? unixctl(await socketIn(folder), limits)
        : unixctlThrough(runner, "ovn-northd", { appctl, ...limits });
    return stateIn(await northd.call("status"));
  } catch (error) {
    if (!(error instanceof ClusterError))
      return (error as NodeJS.ErrnoException).code === "ENOENT" ? "stopped" : "unknown";
    if (error.reason === "NOT_LISTENING") return "stopped";
    return error.reason === "NOT_RESPONDING" ? "silent" : "unknown";
  }
}

async function socketIn(folder: string): Promise<string> {
  const pid = Number.parseInt(await readFile(join(folder, "ovn-northd.pid"), "utf8"), 10);
  return join(folder, `ovn-northd.${pid}.ctl`);
}

function stateIn(answer: string): State {
  return (/^Status: (active|standby|paused)$/m.exec(answer)?.[1] as State | undefined) ?? "unknown";
}
