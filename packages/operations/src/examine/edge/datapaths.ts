/** Counts the switches and routers in both databases, but only if the diagnosis depends on them. */
import type { NoticeFacts, ServiceReading } from "@ovnha/cluster/core";
import { countDatapaths, judgedServers, needsDatapaths, type Reach } from "@ovnha/cluster/internal";

/** Returns the readings, with the counts in the last one if they are needed. A healthy site gets no query. */
export async function withDatapaths(
  reach: Reach,
  judged: Pick<NoticeFacts, "observation" | "verdict">,
  readings: readonly ServiceReading[],
): Promise<readonly ServiceReading[]> {
  const last = readings.at(-1);
  if (last === undefined || !needsDatapaths(judged, last)) return readings;
  // The other notices must not be lost over a failed count.
  const datapaths = await countDatapaths(reach, judgedServers(judged)).catch(() => undefined);
  return readings.with(-1, { ...last, datapaths });
}
