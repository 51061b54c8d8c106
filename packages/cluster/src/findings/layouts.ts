/** Servers that are no Raft cluster: standalone ones, an active server with its standbys, and relays. */
import { isSourceUnseen, layoutOf, serversWith } from "../quorum/layout.ts";
import type { DatabaseView, MemberView } from "../quorum/view.ts";
import { advice, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, unanswered } from "./evidence.ts";
import type { Evidence } from "./types.ts";

export const twoActiveServers: FindingDefinition<"two-active-servers"> = {
  code: "two-active-servers",
  area: "leader",
  severity: "critical",
  title: "more than one standalone server takes writes",
  explanation:
    "A standby was promoted while the active server ran, or its replication failed, which also makes it active. Each server has writes that the other lacks.",
  remedy: {
    kind: "inspect",
    text: "A person must decide which server stays active, because the other loses its own writes. Back up each one by its own address first. Then make the other a standby: with Pacemaker if that manages them, or else with ovsdb-server/set-active-ovsdb-server and ovsdb-server/connect-active-ovsdb-server.",
  },
  sources: ["server", "status"],
  sightings: 1,
  order: "cause",
  check: ({ view }) => (areUnrelated(view) ? [] : severalActive(view)),
};

export const unrelatedServers: FindingDefinition<"unrelated-servers"> = {
  code: "unrelated-servers",
  area: "identity",
  severity: "critical",
  title: "the servers are separate standalone databases",
  explanation:
    "Each was created on its own, and none copies another. A client that has all their addresses writes to any one of them.",
  remedy: {
    kind: "inspect",
    text: 'A person must decide which of them is the database of this site. Give only its address to ovnha and to the clients. If they were meant to be a cluster, stop the servers, and create a cluster from that database file with "ovnha restore".',
  },
  sources: ["server"],
  sightings: 1,
  order: "cause",
  check: ({ view }) => (areUnrelated(view) ? severalActive(view) : []),
};

function severalActive(view: DatabaseView): Subject[] {
  const active = serversWith(view, "active");
  if (active.length < 2 || layoutOf(view).kind === "cluster") return [];
  return [{ members: active.map(({ member }) => member), evidence: active.map(roleEvidence) }];
}

function areUnrelated(view: DatabaseView): boolean {
  const origins = serversWith(view, "active").map(({ seen }) => seen.standalone?.rows?.origin);
  return !origins.includes(undefined) && new Set(origins).size === origins.length;
}

function roleEvidence({ member, seen: { standalone } }: MemberView): Evidence {
  const { takesWrites, sync, rows } = standalone ?? {};
  if (sync?.isStandby === true && takesWrites !== true) {
    const link = sync.isReplicating === true ? "replicating" : "not connected to";
    return inStatus(member, `sync-status: backup${sync.source === undefined ? "" : `, ${link} ${sync.source}`}`);
  }
  if (takesWrites !== true && sync !== undefined) return inStatus(member, "sync-status: active");
  const origin = rows?.origin === undefined ? "" : `; its global row is ${rows.origin.slice(0, 8)}`;
  return inServerRow(member, takesWrites === true ? `takes writes${origin}` : "refuses writes");
}

export const noActiveServer: FindingDefinition<"no-active-server"> = {
  code: "no-active-server",
  area: "leader",
  severity: "critical",
  title: "only standbys answer, so no server takes writes",
  explanation: "A standby never promotes itself. It serves the rows that it had when it lost the active server.",
  remedy: {
    kind: "inspect",
    text: "Start the active server with the file that it has, or add it to the addresses if it runs elsewhere. If it is lost, a person must decide which standby takes over: promote it with Pacemaker if that manages them, or else with ovsdb-server/disconnect-active-ovsdb-server, and keep the old server from starting as active.",
  },
  sources: ["server", "status", "observer"],
  sightings: 2,
  order: "cause",
  check({ view }) {
    if (!hasNoActive(view)) return [];
    const silent = view.members.filter(({ isUnreachable }) => isUnreachable);
    const evidence = [
      ...serversWith(view, "standby").map(roleEvidence),
      ...silent.map(({ member, failure = "no answer" }) => unanswered(`${member}: ${failure}`)),
    ];
    return [{ members: [], evidence }];
  },
};

function hasNoActive(view: DatabaseView): boolean {
  return layoutOf(view).kind === "active-standby" && serversWith(view, "active").length === 0 && !isSourceUnseen(view);
}

const RECONNECT =
  "A person must decide how to reconnect it. Compare the answer of ovsdb-server/get-active-ovsdb-server on the standby with the address of the active server, and check the network and the certificates between them. Correct a wrong address with ovsdb-server/set-active-ovsdb-server and ovsdb-server/connect-active-ovsdb-server, and in its start options. Do not promote it meanwhile.";

export const standbyCutOff: FindingDefinition<"standby-cut-off"> = {
  code: "standby-cut-off",
  area: "members",
  severity: "warning",
  title: "a standby is not connected to the active server",
  explanation: "It serves old rows, and a fail-over to it loses every write since it was cut off.",
  remedy: { kind: "repair", text: RECONNECT },
  sources: ["status"],
  sightings: 2,
  check: ({ view }) => (hasNoActive(view) ? [] : serversWith(view, "standby").filter(isCutOff).map(aboutStandby)),
};

export const standbyBehind: FindingDefinition<"standby-behind"> = {
  code: "standby-behind",
  area: "members",
  severity: "warning",
  title: "a standby does not get the changes of the active server",
  explanation:
    'Its rows differ and do not change. A standby that has lost its connection goes on reporting "replicating". A fail-over to it loses writes.',
  remedy: { kind: "repair", text: RECONNECT },
  sources: ["server"],
  sightings: 2,
  check({ view }) {
    if (serversWith(view, "active").length !== 1) return [];
    return serversWith(view, "standby")
      .filter((server) => !isCutOff(server) && behindOf(server).length > 0)
      .map(aboutStandby);
  },
};

function isCutOff({ seen }: MemberView): boolean {
  return seen.standalone?.sync?.isReplicating === false;
}

function behindOf({ seen }: MemberView): readonly string[] {
  return seen.standalone?.rows?.behind ?? [];
}

function aboutStandby(server: MemberView): Subject {
  const { member } = server;
  return {
    members: [member],
    evidence: [roleEvidence(server), ...behindOf(server).map((text) => inServerRow(member, text))],
  };
}

const START_RELAY = advice(
  "repair",
  "Start the relay, or check the network path to it. The cluster does not depend on it.",
);

export const relayDisconnected: FindingDefinition<"relay-disconnected"> = {
  code: "relay-disconnected",
  area: "clients",
  severity: "warning",
  title: "a relay is disconnected from its source",
  explanation: "Its clients get no changes, and cannot write. A relay reports this 30 s after it has lost its source.",
  remedy: {
    kind: "repair",
    text: "A person must decide how the relay reaches its source. Check that the servers in its relay: argument run, and the network and the certificates on the way to them. It connects again by itself.",
  },
  sources: ["server"],
  sightings: 2,
  order: "consequence",
  check: ({ view }) =>
    serversWith(view, "relay").flatMap(({ member, row }): Subject[] => {
      if (row === undefined)
        return [
          { members: [member], evidence: [inServerRow(member, "the relay does not answer")], remedy: START_RELAY },
        ];
      const text = `model relay, connected false${row?.hasSchema === false ? "; it has never reached its source" : ""}`;
      return row.connected ? [] : [{ members: [member], evidence: [inServerRow(member, text)] }];
    }),
};

const NAME_SOURCE = "Add the servers that take the writes to the site file or to the addresses.";

export const notJudged: FindingDefinition<"not-judged"> = {
  code: "not-judged",
  area: "quorum",
  severity: "info",
  title: "a part of this layout is not judged",
  explanation:
    "Relays and standalone servers report less than members of a cluster. If the server that takes the writes is not known, the health is unknown.",
  remedy: { kind: "none", text: "Nothing to do here. A person must decide whether to check what the evidence names." },
  sources: ["server"],
  sightings: 1,
  check({ view }) {
    if (layoutOf(view).kind === "cluster") return serversWith(view, "relay").flatMap(relayLag);
    const isUnseen = isSourceUnseen(view);
    const about = ({ member }: MemberView, text: string, remedy?: string): Subject => ({
      members: [member],
      evidence: [inServerRow(member, `not judged: ${text}`)],
      ...(remedy === undefined ? {} : { remedy: advice("inspect", remedy) }),
    });
    const isAlone = view.members.length === 1;
    return [
      ...serversWith(view, "relay").flatMap((server) =>
        isUnseen ? [about(server, "the servers that this relay copies", NAME_SOURCE)] : relayLag(server),
      ),
      ...serversWith(view, "standby").flatMap((server) => {
        const { sync, rows } = server.seen.standalone ?? {};
        if (isUnseen)
          return [
            about(
              server,
              `the active server${sync?.source ? `, ${sync.source}` : ""}; this one refuses writes`,
              NAME_SOURCE,
            ),
          ];
        if (hasNoActive(view) || isCutOff(server) || behindOf(server).length > 0) return [];
        const text = "its link while no switch, router or port is added or removed, and what would promote it";
        return [about(server, rows?.behind === undefined ? "whether it has the rows of the active server" : text)];
      }),
      ...(isUnseen ? serversWith(view, "unknown") : []).map((server) =>
        about(
          server,
          "whether it is active or a standby",
          "Check that its client address and its control socket answer.",
        ),
      ),
      ...(isAlone ? serversWith(view, "active") : []).map((server) =>
        about(server, "whether it has a standby; an active server does not name them"),
      ),
    ];
  },
};

function relayLag({ member, row }: MemberView): Subject[] {
  const evidence = [inServerRow(member, "not judged: how far this relay is behind; it has no vote")];
  return row?.connected === true ? [{ members: [member], evidence }] : [];
}
