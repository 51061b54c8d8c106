/** Which schema version a restored or rebuilt database should have. A backup from before an upgrade brings the old schema back. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Plan } from "../plan/plan.ts";
import { hostFacts, type RestoreFacts } from "../survey/facts.ts";
import { compareVersions } from "./findings.ts";

/**
 * Returns, for each database, the newest schema version that the site has used or that all its members have installed. A version
 * that only some members have installed belongs to an upgrade in progress, which must not be converted yet.
 */
export function expectedSchemas(
  hosts: RestoreFacts,
  databases: readonly DatabaseKey[],
  usedBy: (key: DatabaseKey) => readonly (string | undefined)[],
): Pick<Plan, "schemaVersions"> {
  const entries = databases.flatMap((key) => {
    const installed = hosts.members.flatMap(({ name }) => hostFacts(hosts, name, key)?.schemaVersion ?? []);
    const candidates = [installed.toSorted(compareVersions)[0], ...usedBy(key)];
    const newest = candidates
      .filter((version) => version !== undefined)
      .toSorted(compareVersions)
      .at(-1);
    return newest === undefined ? [] : [[DATABASE_NAMES[key], newest] as const];
  });
  return entries.length === 0 ? {} : { schemaVersions: Object.fromEntries(entries) };
}
