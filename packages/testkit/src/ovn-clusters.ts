/** OVN's two databases, each a cluster of its own, described as the members of one deployment. */
import { join } from "node:path";
import type { MemberAccess } from "@ovnha/cluster/internal/core";
import { type ClusterOptions, type OvsdbCluster, startCluster } from "./cluster.ts";
import { SCHEMAS } from "./environment.ts";

export class OvnClusters implements AsyncDisposable {
  readonly nb: OvsdbCluster;
  readonly sb: OvsdbCluster;

  constructor(nb: OvsdbCluster, sb: OvsdbCluster) {
    this.nb = nb;
    this.sb = sb;
  }

  /** Members `node0`, `node1`, … with a remote, a control socket and a file for each database. */
  get members(): MemberAccess[] {
    return this.nb.members.map((server, index) => ({
      name: `node${index}`,
      nb: {
        remote: server.remote,
        control: join(server.dir, "ctl"),
        logFile: join(server.dir, "log"),
        file: this.nb.file(index),
      },
      sb: {
        remote: this.sb.member(index).remote,
        control: join(this.sb.member(index).dir, "ctl"),
        file: this.sb.file(index),
      },
    }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.nb[Symbol.asyncDispose](), this.sb[Symbol.asyncDispose]()]);
  }
}

/** Starts a northbound and a southbound cluster with the same number of members. */
export async function startOvnClusters(
  options: Pick<ClusterOptions, "members" | "asProcesses" | "electionTimerMs"> = {},
): Promise<OvnClusters> {
  const [nb, sb] = await Promise.all([
    startCluster({ schema: SCHEMAS.northbound, ...options }),
    startCluster({ schema: SCHEMAS.southbound, ...options }),
  ]);
  return new OvnClusters(nb, sb);
}
