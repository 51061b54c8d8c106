/**
 * An observation and its verdict as Prometheus metrics. The names match those of the exporters of Kube-OVN and ovn-kubernetes
 * after the prefix `ovn_`. Labels have few values: databases, members, ids of servers and codes of findings.
 */
import { Gauge, Registry } from "prom-client";
import { FINDINGS, type FindingCode } from "../findings/index.ts";
import { NOTICES } from "../notices/notices.ts";
import type { FoundNotice } from "../notices/types.ts";
import type { Observation } from "../observe/types.ts";
import { layoutOf, serversWith } from "../quorum/layout.ts";
import { type DatabaseView, lineOf, type MemberView, viewDatabase } from "../quorum/view.ts";
import { weightOf } from "../verdict/to-findings.ts";
import type { DatabaseVerdict, Health, Verdict } from "../verdict/types.ts";
import type { MetricDefinition, Put } from "./definition.ts";
import { putSurroundings, SURROUNDING_METRICS } from "./surroundings.ts";
import type { SiteSamples } from "../observe/surroundings/types.ts";

const DATABASE = ["database"] as const;
const MEMBER = ["database", "member"] as const;
/** A peer is named by its short server id. */
const PEER = ["database", "member", "peer"] as const;

const LINKS = [
  { name: "ovn_cluster_inbound_connections", help: "Inbound Raft connections", direction: "in", isUp: true },
  { name: "ovn_cluster_outbound_connections", help: "Outbound Raft connections", direction: "out", isUp: true },
  {
    name: "ovn_cluster_inbound_connections_error",
    help: "Inbound Raft connections that are down",
    direction: "in",
    isUp: false,
  },
  {
    name: "ovn_cluster_outbound_connections_error",
    help: "Outbound Raft connections that are down",
    direction: "out",
    isUp: false,
  },
] as const;

/** All metrics. */
export const METRICS: readonly MetricDefinition[] = [
  {
    name: "ovn_cluster_health",
    help: "Database health: 0 ok, 1 warning, 2 critical, 3 unknown, 4 not clustered",
    labels: DATABASE,
  },
  {
    name: "ovn_cluster_quorum",
    help: "1 if a majority of the configured servers is alive, 0 if not; absent if unknown",
    labels: DATABASE,
  },
  {
    name: "ovn_cluster_voters_configured",
    help: "Servers in the Raft configuration, whether running or not",
    labels: DATABASE,
  },
  { name: "ovn_cluster_voters_live", help: "Servers that are known to be alive", labels: DATABASE },
  { name: "ovn_cluster_voters_needed", help: "Votes that an election or a commit needs", labels: DATABASE },
  {
    name: "ovn_cluster_voters_ghost",
    help: "Stale server IDs, which count toward the quorum but can never vote",
    labels: DATABASE,
  },
  {
    name: "ovn_cluster_fault_tolerance",
    help: "How many more members can fail without losing the quorum",
    labels: DATABASE,
  },
  {
    name: "ovn_cluster_leaders",
    help: "Members that report being the leader, or active servers if the database is not clustered",
    labels: DATABASE,
  },
  { name: "ovn_cluster_ids", help: "Distinct cluster IDs among the members", labels: DATABASE },
  { name: "ovn_cluster_members_expected", help: "Members that the exporter queried", labels: DATABASE },
  { name: "ovn_cluster_members_observed", help: "Members that responded to the exporter", labels: DATABASE },
  {
    name: "ovn_cluster_finding",
    help: "Number of confirmed findings by code and severity",
    labels: ["database", "code", "severity"],
  },
  { name: "ovn_cluster_enabled", help: "1 if the database is clustered", labels: MEMBER },
  { name: "ovn_cluster_role", help: "Raft role: 3 leader, 2 candidate, 1 follower, 0 other", labels: MEMBER },
  {
    name: "ovn_cluster_server_role",
    help: "Always 1, with the member's Raft role as a label",
    labels: [...MEMBER, "server_role"],
  },
  { name: "ovn_cluster_status", help: "1 if the member reports that it is a cluster member", labels: MEMBER },
  {
    name: "ovn_cluster_server_status",
    help: "Always 1, with the Status line of cluster/status as a label",
    labels: [...MEMBER, "server_status"],
  },
  { name: "ovn_cluster_term", help: "Raft term", labels: MEMBER },
  { name: "ovn_cluster_leader_self", help: "1 if the member reports being the leader", labels: MEMBER },
  { name: "ovn_cluster_vote_self", help: "1 if the member voted for itself in this term", labels: MEMBER },
  { name: "ovn_cluster_election_timer", help: "Election timer in milliseconds", labels: MEMBER },
  { name: "ovn_cluster_log_index_start", help: "Index of the first Raft log entry", labels: MEMBER },
  { name: "ovn_cluster_log_index_next", help: "Index of the next Raft log entry", labels: MEMBER },
  { name: "ovn_cluster_log_not_committed", help: "Raft log entries not yet committed", labels: MEMBER },
  { name: "ovn_cluster_log_not_applied", help: "Raft log entries not yet applied", labels: MEMBER },
  ...LINKS.map(({ name, help }) => ({ name, help, labels: MEMBER })),
  { name: "ovn_cluster_disconnections", help: "Raft connections that the member closed or lost", labels: MEMBER },
  { name: "ovn_cluster_peer_count", help: "Other servers in the member's Raft configuration", labels: MEMBER },
  {
    name: "ovn_cluster_peer_next_index",
    help: "Index of the next log entry that the leader will send to a peer",
    labels: PEER,
  },
  {
    name: "ovn_cluster_peer_match_index",
    help: "Index of the last log entry that a peer has acknowledged to the leader",
    labels: PEER,
  },
  {
    name: "ovn_cluster_peer_lag_entries",
    help: "Entries of the leader's log that a peer has not acknowledged",
    labels: PEER,
  },
  {
    name: "ovn_cluster_peer_last_message_seconds",
    help: "Time since the leader last received a message from a peer",
    labels: PEER,
  },
  { name: "ovn_cluster_member_up", help: "1 if the member responded to the exporter", labels: MEMBER },
  {
    name: "ovn_cluster_member_connected",
    help: "1 if the member's _Server database reports it as connected",
    labels: MEMBER,
  },
  {
    name: "ovn_cluster_member_leader",
    help: "1 if the member's _Server database reports it as the leader",
    labels: MEMBER,
  },
  {
    name: "ovn_cluster_member_index",
    help: "Index of the last applied log entry, from the member's _Server database",
    labels: MEMBER,
  },
  {
    name: "ovn_cluster_member_info",
    help: "Always 1, with the cluster ID and server ID as labels",
    labels: [...MEMBER, "cluster_id", "server_id"],
  },
  {
    name: "ovn_db_layout",
    help: "Always 1, with the deployment layout as a label: cluster, standalone, active-standby, relays or unknown",
    labels: [...DATABASE, "layout"],
  },
  {
    name: "ovn_db_role",
    help: "Always 1, with the role of a non-clustered server as a label: active, standby, relay or unknown",
    labels: [...MEMBER, "role"],
  },
  { name: "ovn_db_relay_connected", help: "1 if the relay reports that it is connected to its source", labels: MEMBER },
  { name: "ovn_db_status", help: "1 if the storage status is ok", labels: MEMBER },
  { name: "ovn_cluster_observe_seconds", help: "Time taken to query the members", labels: [] },
  {
    name: "ovn_cluster_observed_timestamp_seconds",
    help: "When the exporter last queried the members (Unix time)",
    labels: [],
  },
  {
    name: "ovn_cluster_probe_success",
    help: "1 if the last test write was committed",
    labels: DATABASE,
  },
  { name: "ovn_cluster_probe_seconds", help: "Time until the test write was committed", labels: DATABASE },
  {
    name: "ovn_notice",
    help: "1 if this finding about ovn-northd, the chassis or maintenance is present",
    labels: ["code", "severity"],
  },
  ...SURROUNDING_METRICS,
];

/** The result of a test write: see `probeWrite` of `@ovnha/operations`. */
export type ProbeSample = { readonly database: string; readonly isCommitted: boolean; readonly latencyMs?: number };

export type ExpositionInput = {
  readonly observation: Observation;
  readonly verdict: Verdict;
  readonly probes?: readonly ProbeSample[] | undefined;
  readonly surroundings?: SiteSamples | undefined;
  /** The result of `noticesOf`. */
  readonly notices?: readonly FoundNotice[] | undefined;
};

const HEALTH: Readonly<Record<Health, number>> = { ok: 0, warning: 1, critical: 2, unknown: 3, "not-applicable": 4 };
const ROLES: readonly string[] = ["follower", "candidate", "leader"];

/** Returns a new registry with the metrics of one observation. */
export function fillRegistry(input: ExpositionInput): Registry {
  const { observation, verdict, probes = [], surroundings = {}, notices } = input;
  const registry = new Registry();
  const gauges = new Map(
    METRICS.map(({ name, help, labels }) => [
      name,
      new Gauge({ name, help, labelNames: [...labels], registers: [registry] }),
    ]),
  );
  // A gauge without labels starts as 0, which would report "down" for something that is unknown.
  for (const gauge of gauges.values()) gauge.remove({});
  const put: Put = (name, labels, value) => {
    if (value !== undefined) gauges.get(name)?.set(labels, value);
  };
  put("ovn_cluster_observe_seconds", {}, (observation.endedMs - observation.startedMs) / 1_000);
  put("ovn_cluster_observed_timestamp_seconds", {}, observation.endedMs / 1_000);
  for (const seen of observation.databases) {
    const judged = verdict.databases.find(({ database }) => database === seen.database);
    const view = viewDatabase(seen, { clusterId: judged?.clusterId });
    if (judged !== undefined) putDatabase(put, view, judged);
    for (const member of view.members) putMember(put, view, member);
    putPeers(put, view);
    putLayout(put, view);
  }
  for (const { database, isCommitted, latencyMs } of probes) {
    put("ovn_cluster_probe_success", { database }, isCommitted ? 1 : 0);
    put("ovn_cluster_probe_seconds", { database }, latencyMs === undefined ? undefined : latencyMs / 1_000);
  }
  putSurroundings(put, surroundings);
  if (notices !== undefined) putNotices(put, notices);
  return registry;
}

/** Every code is always present, so a notice that ends becomes 0. */
function putNotices(put: Put, notices: readonly FoundNotice[]): void {
  for (const { code, severity } of NOTICES) put("ovn_notice", { code, severity }, 0);
  for (const { code, severity } of notices) put("ovn_notice", { code, severity }, 1);
}

/** Returns the metrics as text for Prometheus. */
export function expose(input: ExpositionInput): Promise<string> {
  return fillRegistry(input).metrics();
}

function putDatabase(
  put: Put,
  view: DatabaseView,
  { database, health, quorum, findings, asked, answered }: DatabaseVerdict,
): void {
  const labels = { database };
  const works = ["yes", "presumed", "at-risk"].includes(quorum.state);
  const isKnown = quorum.state !== "unknown" && quorum.state !== "not-applicable";
  put("ovn_cluster_health", labels, HEALTH[health]);
  put("ovn_cluster_quorum", labels, isKnown ? Number(works) : undefined);
  put("ovn_cluster_voters_configured", labels, quorum.configured);
  put("ovn_cluster_voters_live", labels, quorum.live);
  put("ovn_cluster_voters_needed", labels, quorum.needed);
  put("ovn_cluster_voters_ghost", labels, quorum.ghosts);
  put("ovn_cluster_fault_tolerance", labels, quorum.toleranceLeft);
  put(
    "ovn_cluster_leaders",
    labels,
    view.members.filter(
      ({ status, row }) =>
        status?.role === "leader" || (status === undefined && row?.leader === true && row.model === "clustered"),
    ).length + (layoutOf(view).kind === "cluster" ? 0 : serversWith(view, "active").length),
  );
  put(
    "ovn_cluster_ids",
    labels,
    new Set(view.members.map(({ clusterId }) => clusterId).filter((id) => id !== undefined)).size,
  );
  put("ovn_cluster_members_expected", labels, asked);
  put("ovn_cluster_members_observed", labels, answered);
  // Every code is always present with every severity that it can have, so a finding that ends becomes 0.
  for (const code of Object.keys(FINDINGS) as FindingCode[]) {
    const own = findings.filter((finding) => finding.code === code && weightOf(finding) !== "info");
    for (const severity of new Set([FINDINGS[code].severity, "warning", "critical"]))
      put("ovn_cluster_finding", { database, code, severity }, own.filter((one) => one.severity === severity).length);
  }
}

function putLayout(put: Put, view: DatabaseView): void {
  const { database } = view;
  const { kind, roles } = layoutOf(view);
  put("ovn_db_layout", { database, layout: kind }, 1);
  for (const [member, role] of Object.entries(roles)) put("ovn_db_role", { database, member, role }, 1);
  for (const { member, row } of view.relays) put("ovn_db_relay_connected", { database, member }, flag(row?.connected));
}

function flag(value: boolean | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function putMember(
  put: Put,
  { database }: DatabaseView,
  { member, status, row, hasAnswered, seen, clusterId, serverId, isStandalone }: MemberView,
): void {
  const labels = { database, member };
  put("ovn_cluster_member_up", labels, Number(hasAnswered));
  if (hasAnswered) put("ovn_cluster_enabled", labels, Number(!isStandalone));
  put("ovn_cluster_member_connected", labels, flag(row?.connected));
  put("ovn_cluster_member_leader", labels, flag(row?.leader));
  put("ovn_cluster_member_index", labels, row?.index);
  if (seen.storage?.ok === true) put("ovn_db_status", labels, Number(seen.storage.value.ok));
  if (clusterId !== undefined || serverId !== undefined)
    put("ovn_cluster_member_info", { ...labels, cluster_id: clusterId ?? "", server_id: serverId ?? "" }, 1);
  if (status === undefined) return;
  const { role, state, connections = [] } = status;
  if (role !== undefined) {
    put("ovn_cluster_role", labels, ROLES.indexOf(role) + 1);
    put("ovn_cluster_server_role", { ...labels, server_role: role }, 1);
    put("ovn_cluster_leader_self", labels, Number(role === "leader"));
  }
  if (state !== undefined) {
    put("ovn_cluster_status", labels, Number(state === "cluster member"));
    put("ovn_cluster_server_status", { ...labels, server_status: state }, 1);
  }
  put("ovn_cluster_term", labels, status.term);
  put("ovn_cluster_vote_self", labels, status.vote === undefined ? undefined : Number(status.vote === "self"));
  put("ovn_cluster_election_timer", labels, status.electionTimer?.ms);
  put("ovn_cluster_log_index_start", labels, status.log?.start);
  put("ovn_cluster_log_index_next", labels, status.log?.end);
  put("ovn_cluster_log_not_committed", labels, status.uncommitted);
  put("ovn_cluster_log_not_applied", labels, status.unapplied);
  put("ovn_cluster_disconnections", labels, status.disconnections);
  put("ovn_cluster_peer_count", labels, status.servers?.filter(({ isSelf }) => !isSelf).length);
  if (status.connections === undefined) return;
  for (const { name, direction, isUp } of LINKS) {
    const links = connections.filter((link) => link.direction === direction && link.isConnected === isUp);
    put(name, labels, links.length);
  }
}

function putPeers(put: Put, view: DatabaseView): void {
  const { leader, database } = view;
  if (leader?.status === undefined) return;
  const last = (leader.status.log?.end ?? 0) - 1;
  for (const server of view.configured) {
    const line = lineOf(leader, server);
    if (line === undefined || line.isSelf) continue;
    // The name is known only while the peer answers. With the short id, an alert sees one series.
    const labels = { database, member: leader.member, peer: server.short };
    put("ovn_cluster_peer_next_index", labels, line.nextIndex);
    put("ovn_cluster_peer_match_index", labels, line.matchIndex);
    put(
      "ovn_cluster_peer_lag_entries",
      labels,
      line.matchIndex === undefined ? undefined : Math.max(0, last - line.matchIndex),
    );
    put(
      "ovn_cluster_peer_last_message_seconds",
      labels,
      line.lastMessageMs === undefined ? undefined : line.lastMessageMs / 1_000,
    );
  }
}
