/** Counts the rows in the files that an action has taken out of service. */
import type { SetAsideWrites } from "@ovnha/cluster/internal";
import { inspect } from "@ovnha/dbfile";
import { countDataRows } from "@ovnha/dbfile/internal";
import type { Plan } from "../../plan/plan.ts";
import { clientRows } from "../../survey/client-rows.ts";
import { withMemberFile } from "../../survey/edge/member-file.ts";
import type { Places } from "../../survey/edge/places.ts";
import type { Survey } from "../../survey/survey.ts";
import { discardedBy, type MemberFile } from "../set-aside.ts";

type Counted = Pick<SetAsideWrites, "clusterId" | "rows">;

/**
 * Returns the fullest file of each cluster that a finished plan has discarded, if clients had written to that cluster. The files
 * are read again, because clients kept writing between the survey and the stop.
 */
export async function countSetAside(places: Places, plan: Plan, survey: Survey): Promise<SetAsideWrites[]> {
  const { clusterIds, files } = discardedBy(places.site, plan, survey);
  const counted = await Promise.all(
    files.map(async (file): Promise<SetAsideWrites> => {
      const { member, path, clusterId = "" } = file;
      const surveyed = { clusterId, rows: survey.rows?.nb?.[clusterId] ?? 0 };
      const read = await countFile(places, file, clusterIds).catch(() => undefined);
      return { ...(read ?? surveyed), member, path, atMs: Date.now() };
    }),
  );
  const fullestLast = counted.filter(({ rows }) => rows > 0).sort((a, b) => a.rows - b.rows);
  return [...new Map(fullestLast.map((writes) => [writes.clusterId, writes])).values()];
}

function countFile(
  places: Places,
  { member, path, sizeBytes }: MemberFile,
  clusterIds: readonly string[],
): Promise<Counted | undefined> {
  const host = places.host(member);
  const { signal } = host;
  return withMemberFile(host, path, sizeBytes, async (copy) => {
    const found = await inspect(copy, { signal });
    if (found.format !== "clustered" || !clusterIds.includes(found.clusterId)) return undefined;
    const { rows } = await countDataRows(copy, { signal, includeUncommitted: true, untilBad: true });
    return { clusterId: found.clusterId, rows: clientRows("nb", rows) };
  });
}
