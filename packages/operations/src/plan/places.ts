/** Names that steps and their execution share: folders for files that are moved aside, and facts about files. */
import { baseName, folderOf, type Site } from "@ovnha/cluster/internal/core";
import type { Action, FactRef } from "./step.ts";

/** The beginning of the names of folders in which a restore keeps old and new files, beside the database. */
export const ASIDE = "ovnha-restore-";

const INSIDE_ASIDE = new RegExp(`^(.*?)/\\.?${ASIDE}`, "s");

/**
 * Returns the name of something that ovnha keeps beside the databases. Kube-OVN's start script sets mode 600 on every visible
 * entry there, and ends if it cannot. So where the servers run in pods, the name begins with a dot.
 */
export function ownName({ profile }: Pick<Site, "profile">, name: string): string {
  return profile.pods === undefined ? name : `.${name}`;
}

/** The name of the folder in which a plan keeps old and new files. */
export function asideName(site: Pick<Site, "profile">, plan: string): string {
  return ownName(site, `${ASIDE}${plan}`);
}

/** The folder whose owner determines with whose rights an action changes files. */
export function placeOfAction(
  action: Extract<Action, { readonly kind: "folder" | "move" | "remove" | "put" }>,
): string {
  const paths = action.kind === "move" ? [action.from, action.to] : [action.kind === "put" ? action.to : action.path];
  const [beside] = paths.flatMap((path) => INSIDE_ASIDE.exec(path)?.[1] ?? []);
  return beside === undefined ? folderOf(paths[0] ?? "") : beside || "/";
}

/** The hash of a file in the work folder; the step that makes the file records it. */
export function hashOf(file: string): FactRef {
  return { fact: `sha256 of ${baseName(file)}` };
}

/** When the step `stop` ended, in ms since 1970. Journals of earlier releases lack it. */
export const STOPPED_AT = { fact: "stopped at" } as const;

/** The rows of each table in a standalone file of the work folder, as JSON. */
export function rowsIn(file: string): FactRef {
  return { fact: `rows of ${baseName(file)}` };
}

/** The id of the cluster that has committed the write of a proof. `database`: the schema name. */
export function provedCluster(database: string): FactRef {
  return { fact: `cluster of ${database}` };
}

/** Where a plan keeps files of a member: beside the database, so that moving a file is renaming it. `name`: see {@link asideName}. */
export function asideFolder(name: string, databaseFile: string): string {
  const folder = folderOf(databaseFile);
  return `${folder === "/" ? "" : folder}/${name}`;
}

/** The fact that names the step which could not start or resume a member's ovn-northd. It is empty after a success. */
export function notActivated(member: string): FactRef {
  return { fact: `northd not activated on ${member}` };
}

/** The IDs of the new servers that have started without their rows, separated by spaces. */
export const REJECTED_BY: FactRef = { fact: "rejected by" };
