/** Keeps a recovery from replacing damaged files with a backup that has nothing in it. */
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import { namesOf } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";

/**
 * Returns a question if the newest backup has no rows at all, while a member has a damaged file.
 *
 * A server that cannot load its file offers an empty database, and a backup of that server is intact and recent. Restoring it would
 * turn an outage into a working empty cluster, from which ovn-northd erases Southbound. For example, a restore of version 0.5.0 could
 * leave unloadable files together with such a backup. The rows are then still in that restore's source.
 */
export function askAboutEmptyBackup({ servers }: Situation, { path, rows }: SourceFacts): PlanFinding[] {
  const damaged = servers.filter(({ file }) => file?.damage !== undefined && file.isTorn !== true);
  const isEmpty = rows !== undefined && Object.values(rows).every((count) => count === 0);
  if (!isEmpty || damaged.length === 0) return [];
  return [
    {
      code: "NO_FILE",
      text: `the database files on ${namesOf(damaged)} are unusable, and the newest backup, ${path}, has no rows`,
      ...advised([
        {
          text: "run {command} with a backup that has rows.",
          command: ovnha("restore", "FILE", "--accept", "still-alive"),
        },
        "If a restore has caused this, use the same source again",
      ]),
    },
  ];
}
