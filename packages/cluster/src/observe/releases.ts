/** What servers of different releases of Open vSwitch cannot do together. The releases are those of upstream's tags. */
import type { MemberObservation } from "./types.ts";

/** Older servers reject the request for a pre-vote, with which newer ones begin each election. */
const PRE_VOTE = ["3.3.0"];

/** The entry of a schema conversion without rows: the first release that writes it, and those that read it. */
export const BARE_CONVERSION: { readonly written: string; readonly read: readonly string[] } = {
  written: "3.2.0",
  read: ["2.17.7", "3.0.5", "3.1.2"],
};

/** Returns the first two numbers of a release. */
export function branchOf(release: string): string {
  return release.replace(/\.\d+$/, "");
}

/** Returns whether a release has a change. `firsts` has the first release of each branch with it, the newest last. */
export function isSince(release: string, firsts: readonly string[]): boolean {
  const first = firsts.find((other) => branchOf(other) === branchOf(release)) ?? firsts.at(-1) ?? "";
  return release.localeCompare(first, "en", { numeric: true }) >= 0;
}

/** Returns the release of a server that runs, such as "3.1.0". Undefined: it was not asked, or did not answer. */
export function releaseOf({ version }: MemberObservation): string | undefined {
  return version?.ok === true ? /\d+\.\d+\.\d+/.exec(version.value)?.[0] : undefined;
}

/**
 * Returns the members with and without pre-vote, if neither kind has the `needed` votes. Only an older one can win then, and
 * only if its log is long enough.
 */
export function splitByPreVote<Member extends { readonly seen: MemberObservation }>(
  members: readonly Member[],
  needed: number,
): { readonly older: Member[]; readonly newer: Member[] } | undefined {
  const releases = members.map(({ seen }) => releaseOf(seen));
  if (members.length < needed || releases.includes(undefined)) return undefined;
  const newer = members.filter((_member, index) => isSince(releases[index] ?? "", PRE_VOTE));
  const older = members.filter((member) => !newer.includes(member));
  return Math.max(older.length, newer.length) < needed ? { older, newer } : undefined;
}

/** Returns the members that run, and that would crash on a conversion by a newer release. */
export function endedByConversion(members: readonly MemberObservation[]): string[] {
  return members.flatMap((seen) => {
    const release = releaseOf(seen);
    return release === undefined || isSince(release, BARE_CONVERSION.read) ? [] : seen.member;
  });
}
