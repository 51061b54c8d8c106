/** What a member does, in a word. */
import type { ClusterStatus, MemberObservation } from "@ovnha/cluster/core";
import { serverRowOf } from "@ovnha/cluster/internal/core";

const SHORT: Readonly<Record<string, string>> = {
  "cluster member": "member",
  "joining cluster": "joining",
  "leaving cluster": "leaving",
  "left cluster": "left",
  "disconnected from the cluster (election timeout)": "disconnected",
};

export function stateOf(member: MemberObservation, status: ClusterStatus | undefined): string {
  if (status?.state !== undefined) return SHORT[status.state] ?? status.state;
  if (member.status?.ok === true && member.status.value.type === "unknown-cluster") return "not in the cluster";
  const row = serverRowOf(member);
  if (row !== undefined) return row.connected ? "connected" : "disconnected";
  if (member.server?.ok === true) return "not served";
  return member.status?.ok === true ? "not clustered" : "no answer";
}
