/** When servers were started. A server makes its control socket at each start, so the socket shows it on any host and in any pod. */
import type { Observation } from "@ovnha/cluster/core";
import { statusOf } from "@ovnha/cluster/internal/core";
import type { Places } from "../../../survey/edge/places.ts";
import { checkCondition } from "../../../survey/conditions.ts";
import { pathsOf } from "../../../plan/site.ts";
import type { Step } from "../../../plan/step.ts";
import type { Hold, ServerRun } from "../claim.ts";

export type Started = ServerRun & { readonly member: string; readonly ageMs: number };

const SCRIPT = 'date +%s && TZ=UTC0 stat -L -c "%Y %i %y" -- "$1"';
const SCRIPT_MS = 10_000;

/** Returns the starts of the servers that have answered. A server whose socket cannot be examined is left out. */
export async function readStarts(places: Places, observation: Observation): Promise<Started[]> {
  const asked = observation.databases.flatMap(({ database, members }) =>
    members.map(async (seen): Promise<Started[]> => {
      const { member } = seen;
      const address = statusOf(seen)?.address;
      if (address === undefined) return [];
      const started = await readStart(places, member, database);
      return started === undefined ? [] : [{ member, database, address, ...started }];
    }),
  );
  return (await Promise.all(asked)).flat();
}

async function readStart(
  { site, tools }: Places,
  member: string,
  database: string,
): Promise<Pick<Started, "start" | "ageMs"> | undefined> {
  const { control, toolPrefix } = pathsOf(site, member, database);
  const result = await tools(member)
    .run([...toolPrefix, "sh", "-c", SCRIPT, "ovnha", control], SCRIPT_MS)
    .catch(() => undefined);
  const [, now, made, start] = /^(\d+)\n(\d+) (\d+ \S{1,20} \S{1,20})/.exec(result?.stdout ?? "") ?? [];
  return start === undefined ? undefined : { start, ageMs: (Number(now) - Number(made)) * 1_000 };
}

/** Returns one text for the present run of each server that a step restarts as planned. A restart that may fail is left out. */
export async function restartedServers(places: Places, step: Step): Promise<string[]> {
  if (step.do.some((action) => action.kind !== "run" || action.mayFail === true)) return [];
  const restarts = (step.effects ?? []).filter(({ type }) => type === "restart");
  const starts = restarts.map(async ({ member, database }) => {
    const started = await readStart(places, member, database);
    return started === undefined ? [] : [`${member} ${database} ${started.start}`];
  });
  return (await Promise.all(starts)).flat();
}

/** A server that has run this long is back. Otherwise a later loss of the leader would revive a hold that had ended. In ms. */
const BACK_MS = 120_000;

/** Whether all servers of the member have been started again since the hold was taken, and have caught up. */
export function isBack({ candidates }: Hold, starts: readonly Started[], observation: Observation): boolean {
  return candidates.some((servers) =>
    servers.every(({ database, address, start }) => {
      const now = starts.find((found) => found.database === database && found.address === address);
      if (now === undefined || now.start === start) return false;
      const caughtUp = { type: "caught-up", database, member: now.member } as const;
      return now.ageMs > BACK_MS || checkCondition(caughtUp, observation, {}).isHeld;
    }),
  );
}
