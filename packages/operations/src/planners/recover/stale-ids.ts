/** Finds the entries of the Raft configuration that belong to no member's server. */
import { hostOf } from "@ovnha/cluster/internal/core";
import { advised } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { isOneWorkload } from "../../survey/clusters.ts";
import { isListedAs, isWhole, type Listed } from "../../survey/server.ts";
import { idsAt, isHeard, isListed, type Situation, strangersOf } from "../../survey/situation.ts";
import { isDeclaredStopped } from "../../survey/stopped.ts";
import type { Diagnosis } from "./diagnosis.ts";

/**
 * Returns the stale server IDs that can be removed, and questions about the others. An ID is stale if no member hears it, and the
 * member at its address has another ID. At an address outside the site, the operator must confirm that the host is gone.
 */
export function findStaleIds(diagnosis: Diagnosis): { removable: Listed[]; questions: PlanFinding[] } {
  const replaced = diagnosis.repairs
    .filter(({ kind, server }) => kind === "wait" || isListed(diagnosis, server))
    .flatMap(({ server }) => idsAt(diagnosis, server).filter((line) => !isListedAs(server, line)));
  const isSilent = (line: Listed): boolean => !isHeard(diagnosis, line);
  const outside = strangersOf(diagnosis).filter(isSilent);
  const isConfirmed = ({ address }: Listed): boolean => isDeclaredStopped(diagnosis.options.stopped, address);
  const all = [...new Set([...replaced.filter(isSilent), ...outside.filter(isConfirmed)])];
  const partial = all
    .filter((line) => !isWhole(line))
    .map(
      ({ id }): PlanFinding => ({
        code: "FULL_ID_UNKNOWN",
        text: `stale server ID ${id} cannot be removed, because only its first four digits are known`,
        ...advised({
          text: "configure access to a member's database file in the site file, so that ovnha can read the full ID",
          needs: "site-file",
        }),
      }),
    );
  return {
    removable: all.filter(isWhole),
    questions: [
      ...outside.filter((line) => !isConfirmed(line)).map((line) => askAboutUnknownAddress(diagnosis, line)),
      ...partial,
    ],
  };
}

export function askAboutUnknownAddress({ servers }: Situation, { id, address }: Listed): PlanFinding {
  if (isOneWorkload(servers)) {
    const host = hostOf(address) ?? address;
    return {
      code: "ADDRESS",
      text: `the Raft configuration still lists a server at ${host}, which is no longer a member of the site`,
      remedy: `that node may have the newest data. Add --stopped ${host} only if it is powered off or deleted, and will not return`,
      flags: ["--stopped", host],
    };
  }
  return {
    code: "ADDRESS",
    text:
      `the Raft configuration lists server ${id.slice(0, 4)} at ${address}, ` +
      "but no member in the site file has that address",
    ...advised([
      { text: "add that host to the site file.", needs: "site-file" },
      `If the host is permanently gone, run the command with --stopped ${address} instead`,
    ]),
    flags: ["--stopped", address],
  };
}

/** A leader that the site file omits cannot be queried, so no repair could be carried out or verified. */
export function askAboutUnlistedLeader(situation: Situation): PlanFinding | undefined {
  const { leader } = situation.judged.verdict;
  if (situation.leader !== undefined || isOneWorkload(situation.servers)) return undefined;
  const line = strangersOf(situation).find(({ id }) => leader?.short !== undefined && id.startsWith(leader.short));
  if (line === undefined || !isHeard(situation, line)) return undefined;
  return {
    code: "ADDRESS",
    text: `the cluster's leader is at ${line.address}, but no member in the site file has that address`,
    ...advised({
      text: "add that host to the site file, or correct the address of the member that it should be",
      needs: "site-file",
    }),
  };
}
