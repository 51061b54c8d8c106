/** Judges whether the cluster may be restored now. */
import { plural } from "../../plan/plural.ts";
import { CONVERT_TO_CLUSTER } from "../../survey/unclustered.ts";
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/core";
import { hasQuorum, isWorking, type ServerFacts, serverRef } from "../../plan/server.ts";
import { isInDatabasePod, noFilesRemedy } from "../../plan/site.ts";
import type { Check } from "../../plan/step.ts";
import { hostFacts, type RestoreFacts } from "../../survey/facts.ts";
import { namesOf } from "../../survey/server.ts";
import type { Findings } from "../findings.ts";
import { type PlanContext, serving } from "../../steps/context.ts";

/** Judges the cluster as a whole: its size, its commands and its layout. */
export function judgeCluster(
  context: PlanContext,
  facts: RestoreFacts,
  findings: Findings,
  restored: readonly DatabaseKey[],
  cleared: readonly DatabaseKey[],
): void {
  const { profile, members } = context.site;
  if (restored.length === 0)
    findings.refuse(
      "SOURCE_MISMATCH",
      "no file to restore from was specified",
      "specify a backup or database file: `ovnha restore FILE`",
    );
  if (members.length === 0)
    findings.refuse("MEMBER_COUNT", "the site file lists no members", "add the members to the site file");
  for (const size of new Set(restored.map((key) => serving(context.site, key).length)))
    if (size % 2 === 0 && size > 0)
      findings.warn(
        "MEMBER_COUNT",
        `a cluster of ${size} members tolerates no more failures than a cluster of ${size - 1}`,
        "use an odd number of members",
      );
  if (cleared.length > 0 && profile.form !== "standalone")
    findings.refuse(
      "NO_COMMANDS",
      `the ${profile.name} profile cannot create an empty Southbound database`,
      "restore a Southbound backup too, or keep the current Southbound and let ovn-northd update it",
    );
  for (const key of [...restored, ...cleared])
    for (const member of serving(context.site, key)) {
      const { stop, start } = member.databases[key];
      const isBare =
        profile.control === "each"
          ? stop.length === 0 || start.length === 0
          : profile.stopAll.length === 0 || profile.startAll.length === 0;
      if (!isBare && isInDatabasePod(member))
        findings.refuse(
          "NO_COMMANDS",
          `ovnha can access the database files on ${member.name} only through the database pod, which the restore must stop`,
          noFilesRemedy(profile),
        );
      if (isBare)
        findings.refuse(
          "NO_COMMANDS",
          `ovnha has no commands to stop and start ${DATABASE_NAMES[key]} on ${member.name}`,
          profile.pods?.statefulSets === undefined
            ? 'add "stop" and "start" commands to the site file'
            : noFilesRemedy(profile),
        );
    }
  for (const key of [...restored, ...cleared]) {
    judgeLayout(facts, findings, key);
    checkCertificates(context.site, facts, findings, key);
  }
}

/** This is only a warning, because the restore starts the servers again, and their start options may have changed since. */
function checkCertificates({ members }: Site, facts: RestoreFacts, findings: Findings, key: DatabaseKey): void {
  const lacking = members.filter(({ name }) => hostFacts(facts, name, key)?.certificates === "none");
  if (lacking.length === 0 || !members.some(({ addresses }) => addresses[key]?.startsWith("ssl:"))) return;
  findings.warn(
    "ADDRESS",
    `the restored ${DATABASE_NAMES[key]} uses ssl: for Raft, but the servers on ${namesOf(lacking)} are running without certificates`,
    "add the certificates to the start options of these servers. Otherwise, the new cluster cannot elect a leader",
  );
}

/** A restore makes a cluster of all members. Servers that run in another way would not start as its members. */
function judgeLayout(facts: RestoreFacts, findings: Findings, key: DatabaseKey): void {
  const servers = serversOf(facts, key);
  const named = (model: string): string =>
    servers.flatMap(({ name, server }) => (server.model === model ? [name] : [])).join(", ");
  if (named("relay") !== "")
    findings.refuse(
      "NOT_CLUSTERED",
      `${named("relay")}: relays have no ${DATABASE_NAMES[key]} database file to restore`,
      'list the Raft members in the site file, and mark each relay with "relay: true"',
    );
  if (named("standalone") !== "" && named("clustered") === "")
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} is running standalone on ${named("standalone")}. ` +
        "A restore turns it into a cluster, and loses all writes newer than the restored file",
      "to stay standalone, stop the active server and replace its database file with the backup. " +
        "Otherwise, first remove --sync-from and any failover manager. " +
        `Then, ${CONVERT_TO_CLUSTER}`,
    );
}

const DAY_MS = 24 * 3_600_000;

export function serversOf(
  facts: RestoreFacts,
  key: DatabaseKey,
): { readonly name: string; readonly server: ServerFacts }[] {
  return facts.members.flatMap((member) => {
    const server = member.reachable ? member.databases[key]?.server : undefined;
    return server === undefined ? [] : [{ name: member.name, server }];
  });
}

/** What must hold before servers are stopped or files are moved: no cluster works that did not work when the plan was made. */
export function lostChecks(
  { site }: PlanContext,
  facts: RestoreFacts,
  keys: readonly DatabaseKey[],
  nowMs: number,
): Check[] {
  return keys.map((key) => {
    const servers = serving(site, key).map((member) => serverRef(member, key));
    // A plan for a cluster that works, or may work, is refused unless the operator has accepted that.
    const isAccepted = isAlive(facts, key, servers.length);
    return { kind: "lost", servers, ...(isAccepted ? { acceptedUntilMs: nowMs + DAY_MS } : {}) };
  });
}

/** A cluster that still has its quorum has newer data than any backup. */
export function judgeAlive(context: PlanContext, facts: RestoreFacts, findings: Findings, key: DatabaseKey): void {
  const connected = serversOf(facts, key).filter(({ server }) => isWorking(server));
  const leader = connected.find(({ server }) => server.leader);
  const size = serving(context.site, key).length;
  if (hasQuorum(connected, size))
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} still has a quorum ` +
        `(${leader === undefined ? "election in progress" : `leader ${leader.name}`}, ` +
        `${connected.length} of ${plural(size, "member")} connected). ` +
        "A restore loses all writes newer than the restored file",
      "if only one member is broken, run `ovnha replace NAME` instead. If you do want to roll back, take a backup first",
    );
  else if (isAlive(facts, key, size))
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} may still be working: ` +
        `ovsdb-server is running on ${silentMembers(facts, key).join(", ")}, but is not responding to ovnha`,
      "check the client addresses, the certificates and the server load. " +
        "If you still want to restore, stop these servers first",
    );
}

/** Whether a majority of `size` members is connected, or may be. */
export function isAlive(facts: RestoreFacts, key: DatabaseKey, size: number): boolean {
  const connected = serversOf(facts, key).filter(({ server }) => isWorking(server));
  return hasQuorum([...connected, ...silentMembers(facts, key)], size);
}

function silentMembers(facts: RestoreFacts, key: DatabaseKey): string[] {
  return facts.members.flatMap(({ name }) => {
    const found = hostFacts(facts, name, key);
    return found?.lock === "held" && found.server === undefined ? [name] : [];
  });
}
