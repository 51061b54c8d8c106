/** Judges whether the cluster may be restored now. */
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
    findings.refuse("SOURCE_MISMATCH", "no source is given", "give a backup or a database file: --source");
  if (members.length === 0) findings.refuse("MEMBER_COUNT", "the site file has no member", "add the members");
  for (const size of new Set(restored.map((key) => serving(context.site, key).length)))
    if (size % 2 === 0 && size > 0)
      findings.warn(
        "MEMBER_COUNT",
        `${size} members tolerate no more failures than ${size - 1}`,
        "use an odd number of members",
      );
  if (cleared.length > 0 && profile.form !== "standalone")
    findings.refuse(
      "NO_COMMANDS",
      `the profile ${profile.name} does not create a new southbound database`,
      "restore a backup of it too, or keep the present one: northd then corrects it",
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
          `the files of ${member.name} are reached only through its pod, which the restore stops`,
          noFilesRemedy(profile),
        );
      if (isBare)
        findings.refuse(
          "NO_COMMANDS",
          `no command is known that stops and starts ${DATABASE_NAMES[key]} on ${member.name}`,
          profile.pods?.statefulSets === undefined ? "add stop and start to the site file" : noFilesRemedy(profile),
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
    "make sure that their start options name the certificates, or the new cluster cannot elect a leader",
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
      `${named("relay")}: a relay has no file of ${DATABASE_NAMES[key]}`,
      'list the Raft members in the site file, and mark each relay with "relay: true"',
    );
  if (named("standalone") !== "" && named("clustered") === "")
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} is not a cluster, and runs on ${named("standalone")}; a restore makes a cluster, and everything newer than the source will be lost`,
      `to keep the layout, stop the active server and put the backup in place of its file; ${CONVERT_TO_CLUSTER}, and first remove --sync-from and any fail-over manager`,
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
      `${DATABASE_NAMES[key]} is alive: ${leader === undefined ? "its members elect a leader" : `${leader.name} leads`}, ${connected.length} of ${size} members are connected; everything newer than the source will be lost`,
      "if only one member is broken, replace it (ovnha replace NAME); to return to an old state on purpose, take a backup first",
    );
  else if (isAlive(facts, key, size))
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} may work: the servers of ${silentMembers(facts, key).join(", ")} run, but do not answer`,
      "check the client addresses, the certificates and the load; to restore all the same, stop these servers first",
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
