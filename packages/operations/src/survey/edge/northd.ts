/** Questions and commands for the ovn-northd of a member, through its control socket. */
import type { Host } from "@ovnha/backup";
import type { Json } from "@ovnha/ovsdb";
import { z } from "zod";
import { northdFolder } from "../../plan/site.ts";
import type { NorthdState } from "../facts.ts";
import type { Places } from "./places.ts";

/** It answers between two computations, in s. */
const ANSWER_S = 3;

/**
 * Arguments: the folder of its pid file, the time limit, and commands. Prints one line for each command, or one word. The id of a
 * process that has died may belong to another program by now.
 */
const SCRIPT = `
folder=$1 limit=$2; shift 2
[ -d "$folder" ] && ! [ -x "$folder" ] && exit 1
pid=$(cat "$folder/ovn-northd.pid" 2>/dev/null) && [ -n "$pid" ] && [ -d "/proc/$pid" ] || { echo stopped; exit; }
socket=$folder/ovn-northd.$pid.ctl
[ -S "$socket" ] || socket=$folder/ovn-northd.ctl
for command; do
  answer=$(ovs-appctl "--timeout=$limit" -t "$socket" "$command" 2>/dev/null)
  case $? in
    0) echo "=$answer" ;;
    2) echo unsupported ;;
    1) grep -qs northd "/proc/$pid/cmdline"; [ $? = 1 ] && { echo stopped; exit; }; exit 1 ;;
    126|127) exit 1 ;;
    *) echo silent; exit ;;
  esac
done`;

/** The answer to each command; undefined for one that this release does not have. */
export type NorthdAnswer = readonly (string | undefined)[] | "stopped" | "silent" | "unknown";

/** Sends commands, one after the other. Never rejects because the host or the instance fails. */
export async function callNorthd(
  tools: Host,
  folder: string,
  commands: readonly string[],
  limitS: number = ANSWER_S,
): Promise<NorthdAnswer> {
  const result = await tools
    .run(["sh", "-c", SCRIPT, "ovnha", folder, `${limitS}`, ...commands], 10_000 + 1_000 * limitS)
    .catch((error: unknown) => (hasNoContainer(error) ? "stopped" : undefined));
  tools.signal?.throwIfAborted();
  if (result === "stopped") return result;
  const lines = result?.exitCode === 0 ? result.stdout.trimEnd().split("\n") : [];
  const last = lines.at(-1);
  if (last === "stopped" || last === "silent") return last;
  return last ? lines.map((line) => (line.startsWith("=") ? line.slice(1) : undefined)) : "unknown";
}

/** Kubernetes has said that the member has no pod, or that its container does not run. */
export function hasNoContainer(error: unknown): boolean {
  return error instanceof Error && "reason" in error && ["NO_POD", "CONTAINER_DOWN"].includes(`${error.reason}`);
}

/** Returns the state of the instance on each of these members. Members without a known control socket are left out. */
export async function readNorthd(
  { site, tools }: Places,
  names: readonly string[],
): Promise<Record<string, NorthdState>> {
  const states = site.members.map(async (member): Promise<[string, NorthdState][]> => {
    const folder = northdFolder(site, member);
    if (folder === undefined) return [];
    if (!names.includes(member.name)) return [[member.name, "unknown"]];
    const commands = ["status", "nb-connection-status", "sb-connection-status"];
    return [[member.name, stateOf(await callNorthd(tools(member.name), folder, commands))]];
  });
  return Object.fromEntries((await Promise.all(states)).flat());
}

function stateOf(answer: NorthdAnswer): NorthdState {
  if (typeof answer === "string") return answer;
  const [status, ...connections] = answer;
  if (status === "Status: paused") return "paused";
  if (status !== "Status: active" && status !== "Status: standby") return "unknown";
  if (connections.includes("not connected")) return "cut off";
  return status === "Status: active" ? "active" : "standby";
}

/** The rows of a `select` of NB_Global or SB_Global, for each operation of a transaction. */
const globalRows = z.array(
  z.object({
    rows: z
      .array(
        z.object({
          nb_cfg: z.number(),
          sb_cfg: z.number().default(0),
          options: z.tuple([z.literal("map"), z.array(z.tuple([z.string(), z.string()]))]),
        }),
      )
      .default([]),
  }),
);

export type GlobalRow = { readonly nbCfg: number; readonly sbCfg: number; readonly hadNorthd: boolean };

/** Options of NB_Global that ovn-northd writes when it first runs. */
const NORTHD_OPTIONS = ["northd_internal_version", "max_tunid", "svc_monitor_mac"];

/** Returns the global row that the last operation of a transaction has selected. */
export function globalRowIn(reply: Json): GlobalRow | undefined {
  const row = globalRows.parse(reply).at(-1)?.rows[0];
  if (row === undefined) return undefined;
  const hadNorthd = row.sb_cfg !== 0 || row.options[1].some(([key]) => NORTHD_OPTIONS.includes(key));
  return { nbCfg: row.nb_cfg, sbCfg: row.sb_cfg, hadNorthd };
}
