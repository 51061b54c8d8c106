/** Keeps the disk guard armed for a database that a plan leaves without a file. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, type SiteMember } from "@ovnha/cluster/core";
import { type Action, type Step, step } from "../plan/step.ts";
import { stoppedWith } from "../survey/facts.ts";
import { type PlanContext, run, type Target, targetText } from "./context.ts";

/**
 * Arguments: the database file, the identity file, its text, and the key of the database. The identity appears whole, and replaces
 * none. A guard that checks both databases at once would keep the repaired one off too, so only one for each gets it.
 */
const REMEMBER = `[ -e "$1" ] || [ -e "$2" ] && exit 0
enabled() { systemctl --quiet is-enabled "$1.service" 2>/dev/null; }
enabled "ovnha-check-dirs@$4" && ! enabled ovnha-check-dirs || exit 0
umask 027; printf '%s\\n' "$3" >"$2.new" && sync "$2.new" && mv -- "$2.new" "$2"`;

/**
 * A member forgets both databases at once, and its guard learns again only the files that exist. Without this step, the next boot
 * would let the start script create an empty cluster of the database that the plan has left out.
 */
export function guardSteps(
  context: PlanContext,
  members: readonly SiteMember[],
  changed: readonly DatabaseKey[],
): Step[] {
  const { profile } = context.site;
  // Where both servers start together, a guard that refuses one would keep the other off too.
  if (profile.control !== "each" || profile.pods !== undefined || stoppedWith(members, changed).length > 0) return [];
  const left = members.flatMap((member) => {
    const facts = context.members.find(({ name }) => name === member.name);
    if (facts?.reachable !== true || facts.identity === undefined) return [];
    const { databases, identity } = facts;
    const isLost = (key: DatabaseKey): boolean => key in databases && databases[key]?.file === undefined;
    return DATABASE_KEYS.filter((key) => !changed.includes(key) && isLost(key)).map((key) => ({
      member,
      key,
      identity,
    }));
  });
  if (left.length === 0) return [];
  const title = `Keep the disk guard active for ${targetText(left)}`;
  return [step({ id: "guard", phase: "place", title, do: left.map(remember) })];
}

/** It names no ids, so the guard accepts the file if its disk is mounted later. A failure must not prolong the outage. */
function remember({ member, key, identity }: Target & { readonly identity: string }): Action {
  const path = member.databases[key].file;
  const unknown = { sizeBytes: 0, modifiedMs: 0, inode: "", fileSystem: "an unknown file system" };
  const files = [{ database: DATABASE_NAMES[key], model: "clustered", path, ...unknown }];
  const text = JSON.stringify({ format: "ovnha-identity", formatVersion: 1, rememberedMs: 0, files });
  return run(member.name, ["sh", "-c", REMEMBER, "ovnha", path, identity, text, key], true);
}
