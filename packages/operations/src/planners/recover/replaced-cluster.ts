/** Advice for a site whose members all have another cluster than its own, if no file of its own was found. */
import { joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { Situation } from "../../survey/situation.ts";
import { withoutBackup } from "../neutron.ts";

/** Returns what the operator can do about the cluster `id`. After a manual restore or a refill, it is the only good one. */
export function adviceWithoutOriginal(situation: Situation, id: string): Sentences {
  const { key, database, options } = situation;
  const keep: Sentences =
    options.expected?.clusterIds?.[database] === undefined
      ? { text: "run {command}", command: ovnha("accept", id.slice(0, 8)) }
      : { text: `set expected.clusterIds.${database} to ${id} in the site file`, needs: "site-file" };
  return joinSentences(
    isRecordedBootstrap(situation, id)
      ? "do not start or accept this cluster, which was bootstrapped on wiped disks, unless you have no backup"
      : ["if this cluster has your switches and ports, as after a refill or a manual restore,", keep],
    [
      { text: "To get the earlier data back, run {command}", command: ovnha("restore", "BACKUP") },
      "with the newest backup from before the loss",
    ],
    backupLocation(situation),
    withoutBackup(key, "running"),
  );
}

export function isRecordedBootstrap({ options, bootstraps }: Situation, id: string): boolean {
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
