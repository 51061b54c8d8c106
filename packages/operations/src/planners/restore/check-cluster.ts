/** Judges whether the cluster may be restored now. */
import { plural } from "@ovnha/client/util/plural";
import { CONVERT_TO_CLUSTER } from "../../survey/unclustered.ts";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { isWorking } from "../../plan/server.ts";
import { hostFacts } from "../../survey/facts.ts";
import { namesOf } from "../../survey/server.ts";
import { type Findings, whyNoFileExchange } from "../findings.ts";
import { serving } from "../../steps/context.ts";
import { hasStandbys, standbysRefusal } from "../../steps/storage-model.ts";
import { isCopyOfMemberFile, membersFile } from "./current.ts";
import { modelEvidence, type Restore } from "./decide.ts";
import { ovnha } from "@ovnha/cluster/internal";

/** Judges the cluster as a whole: its size, its commands and its layout. */
export function judgeCluster(restore: Restore, findings: Findings): void {
  const { site, sources, cleared, databases } = restore;
  const { profile, members } = site;
  if (sources.length === 0)
    findings.refuse("SOURCE_MISMATCH", "no file to restore from was specified", {
      text: "specify a backup or database file: {command}",
      command: ovnha("restore", "FILE"),
    });
  if (members.length === 0)
    findings.refuse("MEMBER_COUNT", "the site file lists no members", "add the members to the site file");
  for (const size of new Set(sources.map(({ database }) => serving(site, database).length)))
    if (size % 2 === 0 && size > 0)
      findings.warn(
        "MEMBER_COUNT",
        `a cluster of ${size} members tolerates no more failures than a cluster of ${size - 1}`,
        "use an odd number of members",
      );
  if (cleared.length > 0 && !restore.canClear)
    findings.refuse(
      "NO_COMMANDS",
      `the ${profile.name} profile cannot create an empty Southbound database`,
      "run the command without --rebuild-sb. Either restore a Southbound backup too, or keep the current Southbound and let ovn-northd update it",
    );
  for (const key of databases)
    for (const member of serving(site, key)) {
      const obstacle = whyNoFileExchange(site, { member, key }, true);
      if (obstacle !== undefined) findings.refuse("NO_COMMANDS", obstacle.text, obstacle.remedy);
    }
  for (const key of databases) {
    if (restore.standalone.includes(key)) continue;
    judgeLayout(restore, findings, key);
    checkCertificates(restore, findings, key);
  }
}

/** This is only a warning, because the restore starts the servers again, and their start options may have changed since. */
function checkCertificates({ site: { members }, facts }: Restore, findings: Findings, key: DatabaseKey): void {
  const lacking = members.filter(({ name }) => hostFacts(facts, name, key)?.certificates === "none");
  if (lacking.length === 0 || !members.some(({ addresses }) => addresses[key]?.startsWith("ssl:"))) return;
  findings.warn(
    "ADDRESS",
    `the restored ${DATABASE_NAMES[key]} uses ssl: for Raft, but the servers on ${namesOf(lacking)} are running without certificates`,
    "add the certificates to the start options of these servers. Otherwise, the new cluster cannot elect a leader",
  );
}

/** A restore makes a cluster of all members. Servers that run in another way would not start as its members. */
function judgeLayout(restore: Restore, findings: Findings, key: DatabaseKey): void {
  const { site, facts, current } = restore;
  const named = (model: string): string => namesOf(current[key].servers.filter((server) => server.model === model));
  if (named("relay") !== "")
    findings.refuse(
      "NOT_CLUSTERED",
      `${named("relay")}: relays have no ${DATABASE_NAMES[key]} database file to restore`,
      { text: 'list the Raft members in the site file, and mark each relay with "relay: true"', needs: "site-file" },
    );
  const evidence = modelEvidence(restore, key);
  const hasRows = evidence.present.includes("standalone") && membersFile(facts, key) !== undefined;
  const isConversion = named("standalone") === "" && isCopyOfMemberFile(facts, key);
  if (!isConversion && hasStandbys(site, key, evidence, hasRows)) {
    const { code, text, remedy } = standbysRefusal(key);
    findings.refuse(code, text, remedy);
  } else if (named("standalone") !== "" && named("clustered") === "")
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} is running standalone on ${named("standalone")}. ` +
        "A restore turns it into a cluster, and loses all writes newer than the restored file",
      "to stay standalone, stop the active server and replace its database file with the backup. " +
        "Otherwise, first remove --sync-from and any failover manager. " +
        `Then, ${CONVERT_TO_CLUSTER}`,
    );
}

/** A cluster that still has its quorum has newer data than any backup. */
export function judgeAlive({ site, current }: Restore, findings: Findings, key: DatabaseKey): void {
  const { servers, silent, quorum } = current[key];
  const connected = servers.filter(isWorking);
  const leader = connected.find((server) => server.leader);
  const size = serving(site, key).length;
  const clusters = new Set(connected.map(({ cid }) => cid)).size;
  if (quorum === "present" && connected.length === 0)
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} is still running on ${namesOf(servers)}. A restore loses all writes newer than the restored file`,
      "if you do want to roll back, take a backup first",
    );
  else if (quorum === "present" && clusters > 1)
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} is split into ${clusters} working clusters. A restore loses all their writes that the restored file lacks`,
      {
        text: "run {command} instead, which compares the clusters and can keep one of them",
        command: ovnha("recover"),
      },
    );
  else if (quorum === "present")
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} still has a quorum ` +
        `(${leader === undefined ? "election in progress" : `leader ${leader.name}`}, ` +
        `${connected.length} of ${plural(size, "member")} connected). ` +
        "A restore loses all writes newer than the restored file",
      [
        { text: "if only one member is broken, run {command} instead.", command: ovnha("replace", "NAME") },
        "If you do want to roll back, take a backup first",
      ],
    );
  else if (quorum === "possible")
    findings.refuse(
      "STILL_ALIVE",
      `${DATABASE_NAMES[key]} may still be working: ` +
        `ovsdb-server is running on ${silent.join(", ")}, but is not responding to ovnha`,
      "check the client addresses, the certificates and the server load. " +
        "If you still want to restore, stop these servers first",
    );
}
