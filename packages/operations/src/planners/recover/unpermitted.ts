/** Turns a copy that a plan may not leave behind into a question for the operator. */
import type { Advice } from "@ovnha/cluster/core";
import { advised, joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import type { Question } from "../../steps/decision.ts";
import { namesOf } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Copies, Copy } from "../../survey/copies.ts";
import { onlyIn, rowsText } from "./comparison.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { flagFor } from "./left-behind.ts";
import { adviceToKeep } from "./other-clusters.ts";
import { timeText } from "./time-text.ts";

const NAMED_MAX = 3;

/** Backups of the two databases belong together if their times differ by less than this, in ms. */
const PAIR_MS = 3_600_000;

/** Returns the question, with both sides and the command for each answer. `others` are the other database's backups in question. */
export function askAboutCopy(situation: Situation, { source }: Copies, copy: Copy, others: readonly Copy[]): Question {
  const { key, options, leader } = situation;
  const { clusterId, servers, path = "FILE", lastWriteMs } = copy;
  const isBackup = servers.length === 0;
  const names = (options.clusters?.[key]?.[clusterId]?.written ?? []).slice(-NAMED_MAX);
  const { totalRows } = options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId) ?? {};
  const backedUp = totalRows === undefined ? undefined : plural(totalRows, "row");
  const rows = (isBackup ? backedUp : rowsText(situation, clusterId)) ?? "data";
  const examples = isBackup || names.length === 0 ? "" : ` (such as ${names.join(", ")})`;
  const place = isBackup ? `the backup ${path}` : `cluster ${clusterId.slice(0, 8)} on ${namesOf(servers)}`;
  const unique = options.uniqueRows?.backup === path ? options.uniqueRows : undefined;
  const code = flagFor(situation, copy);
  const flags = ["--accept", code === "SECOND_CLUSTER" ? "second-cluster" : "newer-file"];
  // The flag covers one repair, whereas an acceptance also ends the question on every other machine.
  const lose: Sentences =
    isBackup && leader !== undefined
      ? {
          text: "To keep the running cluster instead, run {command}",
          command: ovnha("doctor", "--accept", "content-lost"),
        }
      : `To lose it instead, add ${flags.join(" ")}`;
  const kept =
    isBackup && clusterId === source.clusterId
      ? "That cluster was rolled back, as by a return to disk snapshots, and now has its data"
      : `The site would continue with the data of cluster ${source.clusterId.slice(0, 8)} instead,`;
  const isCovered = key === "sb" && isBackup && partnerOf(copy, others) !== undefined;
  return {
    code,
    text:
      `${place} has ${rows}${examples}${asOf(lastWriteMs)}. ` +
      `${kept}${asOf(source.lastWriteMs)}` +
      onlyIn({ "the backup": unique?.inBackup, "that cluster": unique?.inCluster }),
    ...advised(
      isCovered
        ? "either answer for Northbound covers Southbound too"
        : joinSentences(
            [`to keep the data of that ${isBackup ? "backup" : "cluster"},`, adviceForCopy(situation, copy, others)],
            lose,
          ),
    ),
    flags,
  };
}

function adviceForCopy(situation: Situation, copy: Copy, others: readonly Copy[]): Advice {
  const { key, leader, options, clusterId: own } = situation;
  const { clusterId, servers, path = "FILE" } = copy;
  if (flagFor(situation, copy) === "SECOND_CLUSTER") return adviceToKeep(situation, clusterId);
  if (servers.length > 0)
    return {
      text: `copy ${servers[0]?.file?.path} to this machine and run {command}`,
      command: ovnha("restore", "FILE"),
    };
  const paths = [path, partnerOf(copy, others)?.path].filter((one) => one !== undefined);
  const isConfirmed =
    options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId)?.confirmedMs !== undefined;
  const risks = [
    ...(leader === undefined ? [] : ["still-alive"]),
    ...(clusterId === own ? [] : ["source-cluster"]),
    ...(isConfirmed ? [] : ["source-unverified"]),
  ];
  return { text: "run {command}", command: ovnha("restore", ...paths, ...risks.flatMap((risk) => ["--accept", risk])) };
}

function partnerOf({ lastWriteMs = Number.NaN }: Copy, others: readonly Copy[]): Copy | undefined {
  return others.find((other) => Math.abs((other.lastWriteMs ?? Number.NaN) - lastWriteMs) < PAIR_MS);
}

/** The planner may have explained these copies by a disk wipe. The evidence does not support that, so the report must not say so. */
export function withoutWipeClaims(diagnosis: Diagnosis, unpermitted: readonly Copy[]): Diagnosis {
  const servers = unpermitted.flatMap((copy) => copy.servers);
  const repairs = diagnosis.repairs.map((repair) =>
    repair.discards !== undefined && servers.includes(repair.server)
      ? { ...repair, problem: "in a different cluster than expected" }
      : repair,
  );
  return { ...diagnosis, repairs };
}

function asOf(ms: number | undefined): string {
  return ms === undefined ? "" : ` as of ${timeText(ms)}`;
}
