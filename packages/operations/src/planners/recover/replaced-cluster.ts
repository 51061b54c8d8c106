/** Advice for a site whose members all have another cluster than its own: after a wipe, a refill or a manual restore. */
import { joinSentences, ovnha } from "@ovnha/cluster/internal";
import type { Advice } from "@ovnha/cluster/core";
import { plural } from "../../plan/plural.ts";
import { unfinishedRecords } from "../../plan/record.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { RowSample, UniqueRows } from "../../survey/survey.ts";
import { withoutBackup } from "../neutron.ts";
import { continuousBackupOf } from "./continuous.ts";
import { ask, type MemberRepair } from "./repair.ts";
import { timeText } from "./time-text.ts";

/**
 * Whether a plan has moved away files that may have the site's newest rows. Files of the clusters that completed rebuilds have
 * replaced do not count: they are older than whatever a manual restore has put in place since.
 */
export function hasSetAsideFile({ key, clusterId, options: { setAside = [], hosts } }: Situation): boolean {
  const files = setAside.filter(({ database }) => database === key);
  const isInterrupted = unfinishedRecords(hosts?.records ?? []).length > 0;
  return files.some(({ cid }) => isInterrupted || cid === clusterId);
}

/**
 * Asks the operator what the cluster `id` is. It offers no flag that discards the cluster, because after a manual restore that
 * is the only good one. `restore` compares it with the backup, and asks for the flag itself.
 */
export function askAboutReplacement(situation: Situation, server: Server, id: string): MemberRepair {
  const { key, database, options, clusterId: own = "" } = situation;
  const rows = options.rows?.[key]?.[id];
  const content = `${rows === undefined ? "the rows" : plural(rows, "row")} of cluster ${id}`;
  const unique = key === "nb" ? options.uniqueRows : undefined;
  const detail = `the database holds ${content}, and no member has a file of the original cluster ${own} any more${uniqueRowsText(unique)}`;
  const continuous = continuousBackupOf(options, key, own);
  const restore =
    continuous !== undefined
      ? [
          {
            text: "run {command} to discard this cluster (its files are kept) and restore the continuous backup,",
            command: ovnha("recover", "--accept", "second-cluster"),
          },
          `which ends at ${timeText(continuous.takenMs)}. Keep any other options that you have used`,
        ]
      : [
          { text: "run {command} with the newest backup from before the loss.", command: ovnha("restore", "BACKUP") },
          "Add --accept second-cluster to that command only if it asks for it",
        ];
  const hasBackup =
    continuous !== undefined ||
    options.backups?.some(({ cid, problems }) => cid === own && problems.length === 0) === true;
  const alternatives = joinSentences(backupLocation(situation), hasBackup ? [] : withoutBackup(key, true));
  if (isRecordedBootstrap(situation, id)) {
    const remedy = joinSentences(
      `do not start or accept this cluster, which was bootstrapped on wiped disks${hasBackup ? "" : ", unless you have no backup"}`,
      ["To get your data back,", restore],
      alternatives,
    );
    return ask(server, "bootstrapped a new cluster after a disk wipe", "SECOND_CLUSTER", remedy, detail);
  }
  const accept: Advice =
    options.expected?.clusterIds?.[database] === undefined
      ? { text: "run {command}", command: ovnha("doctor", "--accept", "content-lost") }
      : { text: `set expected.clusterIds.${database} to ${id} in the site file`, needs: "site-file" };
  const copyBack =
    unique === undefined || unique.inBackup.count === 0
      ? ""
      : {
          text: "Then copy back each row that you still need with {command}",
          command: ovnha("undelete", "TABLE", "NAME", "--from", unique.backup),
        };
  const remedy = joinSentences(
    [
      "if this cluster has your switches and ports, because Kube-OVN or Neutron has refilled it after a disk wipe " +
        "or because you restored it manually, keep it:",
      accept,
    ],
    copyBack,
    ["To return to the earlier data instead, and lose the rows that only this cluster has,", restore],
    alternatives,
  );
  return ask(server, "unexpected cluster ID", "SECOND_CLUSTER", remedy, detail);
}

function isRecordedBootstrap({ options, bootstraps = [] }: Situation, id: string): boolean {
  return bootstraps.includes(id) && options.hosts?.records?.some(({ accidental }) => accidental?.includes(id)) === true;
}

function uniqueRowsText(unique: UniqueRows | undefined): string {
  if (unique === undefined) return "";
  const list = ({ count, examples }: RowSample): string =>
    count === 0 ? "none" : `${count} (${examples.join(", ")}${count > examples.length ? ", …" : ""})`;
  return (
    `. Named rows only in this cluster: ${list(unique.inCluster)}. ` +
    `Named rows only in the original cluster's backup: ${list(unique.inBackup)}`
  );
}

/** Returns a sentence for a remedy that says where the keeper has its backups. It is empty if no keeper has recorded that. */
export function backupLocation({ siteRecord, servers }: Situation): string {
  const { backups } = siteRecord ?? {};
  if (backups === undefined) return "";
  const isInPods = servers.some(({ member }) => member.tools.kind === "pod");
  const hint = isInPods ? "inside the keeper's pod, if it has one" : "log in there, or copy that directory";
  return `The keeper's backups are in ${backups.directory} on ${backups.host} (${hint})`;
}
