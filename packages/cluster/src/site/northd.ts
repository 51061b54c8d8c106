/** Where the ovn-northd of a member is. */
import { folderOf } from "./profile.ts";
import type { Site, SiteMember } from "./site.ts";

/** The folder with the control socket of a member's ovn-northd, as its tools see it. Undefined if none is known to be there. */
export function northdFolder({ profile }: Site, { serves, databases, tools }: SiteMember): string | undefined {
  // Servers in a container that the profile does not know may have ovn-northd in another one.
  const isBeside = databases.nb.toolPrefix.length === 0 && (tools.kind !== "pod" || profile.pods !== undefined);
  const isKnown = profile.northd === true && serves.includes("nb") && isBeside && tools.kind !== "none";
  return isKnown ? folderOf(databases.nb.controlSocket) : undefined;
}
