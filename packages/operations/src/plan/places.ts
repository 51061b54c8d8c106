/** Names that steps and their execution share: folders for files that are moved aside, and facts about files. */
import { baseName, folderOf } from "@ovnha/cluster/core";
import type { Action, FactRef } from "./step.ts";

/** The beginning of the names of folders in which a restore keeps old and new files, beside the database. */
export const ASIDE = "ovnha-restore-";

/** The folder whose owner determines with whose rights an action changes files. */
export function placeOfAction(
  action: Extract<Action, { readonly kind: "folder" | "move" | "remove" | "put" }>,
): string {
  const paths = action.kind === "move" ? [action.from, action.to] : [action.kind === "put" ? action.to : action.path];
  const at = paths.map((path) => path.indexOf(`/${ASIDE}`)).find((found) => found >= 0);
  const [path = ""] = paths;
  return at === undefined
    ? folderOf(path)
    : (paths.find((each) => each.includes(`/${ASIDE}`)) ?? "").slice(0, at) || "/";
}

/** The hash of a file in the work folder; the step that makes the file records it. */
export function hashOf(file: string): FactRef {
  return { fact: `sha256 of ${baseName(file)}` };
}

/** The rows of each table in a standalone file of the work folder, as JSON. */
export function rowsIn(file: string): FactRef {
  return { fact: `rows of ${baseName(file)}` };
}

/** The id of the cluster that has committed the write of a proof. `database`: the schema name. */
export function provedCluster(database: string): FactRef {
  return { fact: `cluster of ${database}` };
}

/** Where a plan keeps files of a member: beside the database, so that moving a file is renaming it. */
export function asideFolder(plan: string, databaseFile: string): string {
  const folder = folderOf(databaseFile);
  return `${folder === "/" ? "" : folder}/${ASIDE}${plan}`;
}
