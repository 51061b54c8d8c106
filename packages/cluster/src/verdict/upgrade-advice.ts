/** Keeps remedies from advising an Open vSwitch version that the servers already run. */
import { advice, type Context, type FindingDefinition, type Subject } from "../findings/definition.ts";
import type { Remedy } from "../findings/types.ts";
import { isSince, releaseOf } from "../observe/releases.ts";
import type { MemberObservation } from "../observe/types.ts";

const STARTED = /\|ovsdb_server\|INFO\|ovsdb-server \(Open vSwitch\) (\d{1,3}\.\d{1,3}\.\d{1,3})/g;

/** Returns the remedy without the upgrade, if the affected members have the advised version and no member is known to be older. */
export function remedyIfUpgraded(
  { remedy: { kind, ifUpgraded } }: FindingDefinition,
  { members }: Subject,
  { view }: Context,
): Remedy | undefined {
  if (ifUpgraded === undefined) return undefined;
  const isUpgraded = view.members.every(({ member, seen }) => {
    const version = versionOf(seen);
    if (version !== undefined) return isSince(version, [`${ifUpgraded.version}.0`]);
    return members.length > 0 && !members.includes(member);
  });
  const isKnown = view.members.some(({ seen }) => versionOf(seen) !== undefined);
  return isKnown && isUpgraded ? advice(kind, ifUpgraded.advice ?? ifUpgraded.text) : undefined;
}

/** For a stopped server and a pasted log, the last logged start shows the version. */
function versionOf(seen: MemberObservation): string | undefined {
  return releaseOf(seen) ?? [...(seen.logText ?? "").matchAll(STARTED)].at(-1)?.[1];
}
