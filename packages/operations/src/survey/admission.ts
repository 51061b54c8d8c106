/** Whether an operator has admitted a bootstrap that has not happened yet. */
import type { DatabaseObservation, MemberObservation, Observation } from "@ovnha/cluster/core";
import { diskOf, type Site } from "@ovnha/cluster/internal/core";
import { keyOfDatabase } from "../plan/site.ts";

/**
 * Returns whether a disk guard would let a member of this database start without its data. The observation needs the extra `disk`.
 *
 * On hosts, each member has an admission of its own, which its guard removes. On Kubernetes, the admission is in `site.platform`, and
 * stays there after the first master has used it.
 */
export function isBootstrapAdmitted({ platform }: Site, { database, members }: DatabaseObservation): boolean {
  if (members.some((member) => diskOf(member)?.hasOpenAdmission === true)) return true;
  const key = keyOfDatabase(database);
  return key !== undefined && platform?.admitted?.includes(key) === true && !members.some(hasBootstrapped);
}

/** Describes the open admissions of a site, or returns undefined if there is none. */
export function describeAdmissions(site: Site, { databases }: Observation): string | undefined {
  const admitted = databases.filter((seen) => isBootstrapAdmitted(site, seen)).map(({ database }) => database);
  return admitted.length === 0 ? undefined : `an operator has admitted a bootstrap of ${admitted.join(" and ")}`;
}

function hasBootstrapped(member: MemberObservation): boolean {
  const { admittedStart, file } = diskOf(member) ?? {};
  return admittedStart !== undefined && file !== undefined;
}
