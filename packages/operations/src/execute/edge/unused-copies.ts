/** The copies of databases that a finished plan, and the plans before it, no longer need. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import { folderOf } from "@ovnha/cluster/internal/core";
import { readOperation } from "../../plan/edge/work-folder.ts";
import { asideName } from "../../plan/places.ts";
import type { Plan } from "../../plan/plan.ts";
import { visible } from "../../plan/text.ts";
import type { Places } from "../../survey/edge/places.ts";
import { earlierFolders } from "./recovery-journals.ts";

const FOR_MEMBERS = ["create-cluster", "join-cluster"];
const LIST = 'for file in "$1"*/ready/*; do [ ! -f "$file" ] || dirname "$file"; done';
const LIST_MS = 10_000;

/**
 * Removes the files that were made for the members from the work folder, and from those of earlier recoveries. The rows that they
 * were made from stay, and so does every file on a member. Returns notes that name what the operator can delete.
 */
export async function tidyCopies(plan: Plan, workFolder: string, places: Places): Promise<string[]> {
  if (madeFiles(plan, workFolder).length === 0) return [];
  const earlier = plan.kind === "recovery" ? await earlierFolders(workFolder) : [];
  const withRows: string[] = [];
  for (const folder of [workFolder, ...earlier]) {
    const stored = folder === workFolder ? plan : (await readOperation(folder).catch(() => undefined))?.plan;
    if (stored === undefined) continue;
    // A file that cannot be removed only takes room.
    await Promise.allSettled(madeFiles(stored, folder).map((path) => rm(path, { force: true })));
    withRows.push(...madeFiles(stored, folder, ["fetch", "convert"]).filter(existsSync));
  }
  if (madeFiles(plan, workFolder, ["convert"]).length === 0) return [];
  // The work folder may also have files of the operator, so no pattern is printed.
  const copies = [...withRows.map((path) => `this machine: ${path}`), ...(await unplaced(plan, places))];
  return [["After you have verified a new backup, you can delete these database copies:", ...copies].join("\n  ")];
}

function madeFiles({ steps }: Plan, folder: string, kinds: readonly string[] = FOR_MEMBERS): string[] {
  return steps
    .flatMap((step) => step.do)
    .flatMap((action) => (kinds.includes(action.kind) && "to" in action ? [`${action.to}`] : []))
    .filter((path) => dirname(path) === folder);
}

/** Returns the folders with files that another plan has sent and not used. Only hosts that this plan has reached are asked. */
async function unplaced({ steps }: Plan, { site, host }: Places): Promise<string[]> {
  const sent = steps.flatMap((step) => step.do).flatMap((action) => (action.kind === "put" ? [action.at] : []));
  const lists = site.members
    .filter(({ name }) => sent.includes(name))
    .flatMap(({ name, serves, databases }) =>
      [...new Set(serves.map((key) => folderOf(databases[key].file)))].map(async (folder) => {
        const found = await host(name)
          .run(["sh", "-c", LIST, "ovnha", `${folder}/${asideName(site, "")}`], LIST_MS)
          .catch(() => undefined);
        return [...new Set(found?.stdout.split("\n"))].filter(Boolean).map((path) => `${name}: ${visible(path)}`);
      }),
    );
  return (await Promise.all(lists)).flat();
}
