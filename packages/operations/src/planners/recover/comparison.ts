/** Shows both sides of a question: the clusters with their sizes and last writes, and the rows that only one side has. */
import { plural } from "@ovnha/client/util/plural";
import { clustersOf } from "../../survey/clusters.ts";
import { namesOf, STANDALONE } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { timeText } from "./time-text.ts";

/** Returns a table of the clusters, if there are several with known rows. The site's own is first. */
export function comparisonOf(situation: Situation): string[] {
  const { key, servers, clusterId, alternatives, options } = situation;
  const present = clustersOf(servers);
  const known = options.clusters?.[key] ?? {};
  const ids = [...new Set([clusterId ?? [], ...present.keys(), alternatives.filter((id) => id in known)].flat())];
  if (ids.length < 2 || ids.every((id) => known[id] === undefined)) return [];
  // The year matters only if the times differ in it, as they do after a boot with a wrong clock.
  const times = ids.flatMap((id) => [known[id]?.bornMs, known[id]?.lastWriteMs]).filter((ms) => ms !== undefined);
  const from = new Set(times.map((ms) => new Date(ms).getUTCFullYear())).size > 1 ? 0 : 5;
  const lines = ids.map((id) => {
    const { bornMs, began, lastWriteMs } = known[id] ?? {};
    return [
      `[${key}] ${id.startsWith(STANDALONE) ? "single" : id.slice(0, 8)}`,
      `${rowsOf(situation, id) ?? "?"}`,
      bornMs === undefined || began === "unknown" ? "?" : timeText(bornMs).slice(from, 16),
      lastWriteMs === undefined ? "?" : timeText(lastWriteMs).slice(from, 19),
      namesOf(present.get(id) ?? []) || "none left",
    ];
  });
  const table = [["cluster", "rows", "created (UTC)", "last write", "members"], ...lines];
  const widths = [0, 1, 2, 3].map((column) => Math.max(...table.map((line) => line[column]?.length ?? 0)));
  return table.map((line) => line.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  "));
}

/** Returns a cluster's size as the table shows it, such as `9 rows`. Undefined if it is not known. */
export function rowsText(situation: Situation, id: string): string | undefined {
  const rows = rowsOf(situation, id);
  return rows === undefined ? undefined : plural(rows, "row");
}

/** Like every report of a loss, it counts only the clients' rows in Northbound. Clients store few of Southbound's rows. */
function rowsOf({ key, options }: Situation, id: string): number | undefined {
  const [all, ofClients] = [options.clusters?.[key]?.[id]?.totalRows, options.rows?.[key]?.[id]];
  return key === "nb" ? (ofClients ?? all) : (all ?? ofClients);
}
