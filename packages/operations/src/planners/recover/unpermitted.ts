/** Turns a copy that a plan may not leave behind into a question for the operator. */
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { Question } from "../../steps/decision.ts";
import type { Copies, Copy } from "../../survey/copies.ts";
import { namesOf } from "../../survey/server.ts";
import { memberSide } from "../../survey/sides.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { flagFor } from "./left-behind.ts";

/** The answers replace the remedy if both sides have a usable file. */
export function askAboutCopy(situation: Situation, { source }: Copies, copy: Copy): Question {
  const { clusterId, servers, path = "" } = copy;
  const isOwn = clusterId === source.clusterId || copy.isAheadOfCluster === true;
  const place = servers.length === 0 ? `the file ${path}` : `cluster ${clusterId.slice(0, 8)} on ${namesOf(servers)}`;
  const kept = `cluster ${(isOwn ? clusterId : source.clusterId).slice(0, 8)}`;
  const text = isOwn ? `${place} has data that ${kept} has lost` : `${place} may have data that ${kept} lacks`;
  const ownFiles = servers.length === 0 ? [path] : servers.map((server) => memberSide(situation, server));
  const code = flagFor(situation, copy);
  const flags = ["--accept", code === "SECOND_CLUSTER" ? "second-cluster" : "newer-file"];
  const remedy = [
    { text: "to keep that data, run {command} with its file.", command: ovnha("restore", "FILE") },
    `To lose it instead, add ${flags.join(" ")}`,
  ];
  return { code, text, ...advised(remedy), flags, rivals: isOwn ? ownFiles : [clusterId] };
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
