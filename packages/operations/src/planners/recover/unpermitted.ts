/** Turns a copy that a plan may not leave behind into a question for the operator. */
import type { Advice } from "@ovnha/cluster/core";
import { advised, joinSentences, ovnha } from "@ovnha/cluster/internal";
import { plural } from "../../plan/plural.ts";
import type { Question } from "../../steps/decision.ts";
import { namesOf } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Copies, Copy } from "../../survey/copies.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { adviceToKeep } from "./other-clusters.ts";
import { timeText } from "./time-text.ts";

const NAMED_MAX = 3;

/** Returns the question, with both sides and the command for each answer. */
export function askAboutCopy(situation: Situation, { source }: Copies, copy: Copy): Question {
  const { key, options, clusterId: own } = situation;
  const { clusterId, servers, path = "FILE", clientRows, lastWriteMs } = copy;
  const isBackup = servers.length === 0;
  const isOtherCluster = !isBackup && clusterId !== own;
  const names = (options.clusters?.[key]?.[clusterId]?.written ?? []).slice(-NAMED_MAX);
  const rows = clientRows === undefined ? "data" : plural(clientRows, "row");
  const examples = names.length === 0 ? "" : ` (such as ${names.join(", ")})`;
  const place = isBackup ? `the backup ${path}` : `cluster ${clusterId.slice(0, 8)} on ${namesOf(servers)}`;
  const keep: Advice = isOtherCluster
    ? adviceToKeep(situation, clusterId)
    : isBackup
      ? { text: "run {command}", command: ovnha("restore", path) }
      : { text: `copy ${servers[0]?.file?.path} to this machine and run {command}`, command: ovnha("restore", "FILE") };
  const flags = ["--accept", isOtherCluster ? "second-cluster" : "newer-file"];
  return {
    code: isOtherCluster ? "SECOND_CLUSTER" : "NEWER_FILE",
    text:
      `${place} has ${rows}${examples}${asOf(lastWriteMs)}. ` +
      `A repair would continue with the data of cluster ${source.clusterId.slice(0, 8)}${asOf(source.lastWriteMs)} instead`,
    ...advised(
      joinSentences(
        [`to keep the data of that ${isBackup ? "backup" : "cluster"},`, keep],
        `To lose it instead, add ${flags.join(" ")}`,
      ),
    ),
    flags,
  };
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
