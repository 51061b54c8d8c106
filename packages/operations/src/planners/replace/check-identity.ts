/** Whether the present server and file of a member may be given up. The rules are those of a recovery. */
import { DATABASE_NAMES, type DatabaseKey, type Observation, type Site } from "@ovnha/cluster/core";
import { judgeOther } from "../../survey/clusters.ts";
import { guardNewerFile } from "../recover/newer-file.ts";
import { STANDALONE } from "../../survey/server.ts";
import { situationOf } from "../../survey/situation.ts";
import type { Findings } from "../findings.ts";

/** `cid`: the cluster that the member is to join. */
export function judgeIdentity(
  site: Site,
  observation: Observation,
  findings: Findings,
  name: string,
  { key, cid }: { readonly key: DatabaseKey; readonly cid: string },
): void {
  const database = DATABASE_NAMES[key];
  const situation = situationOf(site, observation, key, { expected: { clusterIds: { [database]: cid } } });
  const server = situation?.servers.find((other) => other.name === name);
  const what = `${database} on ${name}`;
  if (situation?.leader === undefined || server?.disk === undefined) {
    findings.refuse(
      "NO_FILE",
      `the file of ${what} could not be compared with a leader's log`,
      "ovnha doctor shows the cause",
    );
    return;
  }
  const { servers, listed, leader } = situation;
  const { clusterId = cid, isJoining } = server;
  if (clusterId === cid) {
    const need = { server, kind: "renew" } as const;
    const lastIndex = Math.max(leader.log.index, (leader.view.status?.log?.end ?? 0) - 1);
    const { question } = guardNewerFile(situation, need, lastIndex);
    if (question !== undefined && server.view.row?.connected !== true)
      findings.refuse(
        "NEWER_FILE",
        `${database} on ${question.text}`,
        "ovnha recover says how to keep them, or to give them up",
      );
    return;
  }
  const kind = isJoining || server.file?.hasLeft === true ? "ended" : judgeOther(server, servers, listed, {});
  if (kind === "ended") return;
  // Packages and start scripts make such a database on a new host.
  if (server.listed.length <= 1)
    findings.refuse(
      "SECOND_CLUSTER",
      `${what} is ${clusterId.startsWith(STANDALONE) ? "a standalone database" : "a cluster of its own"}, and its rows would be set aside`,
      "make sure that no client needs them",
    );
  else
    findings.refuse(
      "NOT_THE_MEMBER",
      `${what} is one of ${server.listed.length} members of cluster ${clusterId}, which may work`,
      "correct the site file, or let it leave that cluster first",
    );
}
