/** Advice for a site whose members all have another cluster than its own: after a wipe, a refill or a manual restore. */
import { joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { Advice } from "@ovnha/cluster/core";
import { unfinishedRecords } from "../../plan/record.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { withoutBackup } from "../neutron.ts";
import { onlyIn, rowsText } from "./comparison.ts";
import { asBackup } from "./continuous.ts";
import { ask, type MemberRepair } from "./repair.ts";
import { chooseSource } from "./source.ts";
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
 * Asks the operator what the cluster `id` is. The question has no `flags`, so that no screen offers to discard the cluster without
 * this explanation. After a manual restore, that cluster is the only good one.
 */
export function askAboutReplacement(situation: Situation, server: Server, id: string): MemberRepair {
  const { key, options, clusterId: own = "" } = situation;
  const content = `${rowsText(situation, id) ?? "the rows"} of cluster ${id}`;
  const unique = key === "nb" ? options.uniqueRows : undefined;
  const difference = onlyIn({ "this cluster": unique?.inCluster, "the original cluster's backup": unique?.inBackup });
  const detail = `the database holds ${content}, and no member has a file of the original cluster ${own} any more${difference}`;
  const backup = asBackup(chooseSource(situation).source);
  const restore = adviceToRestore(backup);
  const alternatives = joinSentences(backupLocation(situation), backup ? [] : withoutBackup(key, true));
  const question = (problem: string, ...remedy: Sentences[]): MemberRepair =>
    ask(server, problem, "SECOND_CLUSTER", joinSentences(...remedy, alternatives), detail);

  if (isRecordedBootstrap(situation, id))
    return question(
      "bootstrapped a new cluster after a disk wipe",
      `do not start or accept this cluster, which was bootstrapped on wiped disks${backup ? "" : ", unless you have no backup"}`,
      ["To get your data back,", restore],
    );
  const { lastWriteMs = Number.POSITIVE_INFINITY } = options.clusters?.[key]?.[id] ?? {};
  if (backup !== undefined && backup.takenMs > lastWriteMs && !situation.bootstraps.includes(id))
    return question(
      "has older data than the backup",
      [`the last write to this cluster was at ${timeText(lastWriteMs)}. To get the newer data,`, restore],
      ["To keep the older data instead,", adviceToAccept(situation, id)],
    );
  const copyBack =
    unique === undefined || unique.inBackup.count === 0
      ? ""
      : {
          text: "Then copy back each row that you still need with {command}",
          command: ovnha("undelete", "TABLE", "NAME", "--from", unique.backup),
        };
  return question(
    "unexpected cluster ID",
    [
      "if this cluster has your switches and ports, because Kube-OVN or Neutron has refilled it after a disk wipe " +
        "or because you restored it manually, keep it:",
      adviceToAccept(situation, id),
    ],
    copyBack,
    ["To return to the earlier data instead, and lose the rows that only this cluster has,", restore],
  );
}

function adviceToRestore(backup: SourceFacts | undefined): Sentences {
  if (backup === undefined)
    return [
      { text: "run {command} with the newest backup from before the loss.", command: ovnha("restore", "BACKUP") },
      "Add --accept second-cluster to that command only if it asks for it",
    ];
  const what = backup.isContinuous === true ? "the continuous backup" : "the backup";
  return [
    {
      text: `run {command} to discard this cluster (its files are kept) and restore ${what}`,
      command: ovnha("recover", "--accept", "second-cluster"),
    },
    `${backup.path}, which ends at ${timeText(backup.takenMs)}. Keep any other options that you have used`,
  ];
}

function adviceToAccept({ database, options }: Situation, id: string): Advice {
  if (options.expected?.clusterIds?.[database] !== undefined)
    return { text: `set expected.clusterIds.${database} to ${id} in the site file`, needs: "site-file" };
  return { text: "run {command}", command: ovnha("accept", id.slice(0, 8)) };
}

function isRecordedBootstrap({ options, bootstraps }: Situation, id: string): boolean {
  return bootstraps.includes(id) && options.hosts?.records?.some(({ accidental }) => accidental?.includes(id)) === true;
}

/** Returns a sentence for a remedy that says where the keeper has its backups. It is empty if no keeper has recorded that. */
export function backupLocation({ siteRecord, servers }: Situation): string {
  const { backups } = siteRecord ?? {};
  if (backups === undefined) return "";
  const isInPods = servers.some(({ member }) => member.tools.kind === "pod");
  const hint = isInPods ? "inside the keeper's pod, if it has one" : "log in there, or copy that directory";
  return `The keeper's backups are in ${backups.directory} on ${backups.host} (${hint})`;
}
