/** Servers that are no Raft cluster: standalone ones, an active server with its standbys, and relays. */
import { ovnha, type Sentences } from "../advice/advice.ts";
import { isSourceUnseen, layoutOf, serversWith } from "../quorum/layout.ts";
import type { DatabaseView, MemberView } from "../quorum/view.ts";
import { CHECK_LISTENERS, clientAddressRemedy } from "./client-address.ts";
import { advice, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus, unanswered } from "./evidence.ts";
import type { Evidence } from "./types.ts";

export const twoActiveServers: FindingDefinition<"two-active-servers"> = {
  code: "two-active-servers",
  area: "leader",
  severity: "critical",
  title: "more than one standalone server is accepting writes, causing a split brain",
  explanation:
    "A standby was promoted while the active server was still running, or became active after a replication error. Writes to one server do not reach the other.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "First back up each server through its own address.",
      { text: "Keep the server with the correct data active, and make the other a standby.", protects: "data" },
      "The new standby loses its own writes. Use Pacemaker if it manages the servers. Otherwise use the ovs-appctl commands ovsdb-server/set-active-ovsdb-server and ovsdb-server/connect-active-ovsdb-server.",
    ],
  }),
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
    "The databases were created independently and do not replicate. A client that has all their addresses may write to any of them.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Find out which server has the correct data, and give only its address to ovnha and the clients.",
      {
        text: "If you intended a cluster, stop the servers and create one from the correct database file with {command}.",
        command: ovnha("restore", "FILE"),
      },
    ],
  }),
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
  const origin = rows?.origin === undefined ? "" : `; global row UUID ${rows.origin.slice(0, 8)}`;
  return inServerRow(member, takesWrites === true ? `accepts writes${origin}` : "rejects writes");
}

export const noActiveServer: FindingDefinition<"no-active-server"> = {
  code: "no-active-server",
  area: "leader",
  severity: "critical",
  title: "only standby servers are responding, so writes fail",
  explanation:
    "A standby does not take over automatically. It serves a read-only copy of the data from when it lost the active server.",
  remedy: {
    kind: "inspect",
    text: "If the active server is down, start it with its existing database file. If it is running elsewhere, give ovnha its address. If it is permanently lost, promote one standby and prevent the old server from starting as active. Promote with Pacemaker if it manages the servers, and otherwise with the ovs-appctl command ovsdb-server/disconnect-active-ovsdb-server.",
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
  "Do not promote this standby. Check that `ovs-appctl -t SOCKET ovsdb-server/get-active-ovsdb-server` on the standby shows the active server's address. If it does, check the network and certificates between the two. Otherwise correct the address with ovsdb-server/set-active-ovsdb-server and ovsdb-server/connect-active-ovsdb-server, and in the standby's start options.";

export const standbyCutOff: FindingDefinition<"standby-cut-off"> = {
  code: "standby-cut-off",
  area: "members",
  severity: "warning",
  title: "a standby is not connected to the active server",
  explanation: "The standby is serving stale data. A failover to it would lose every write since it was disconnected.",
  remedy: { kind: "repair", text: RECONNECT },
  sources: ["status"],
  sightings: 2,
  check: ({ view }) => (hasNoActive(view) ? [] : serversWith(view, "standby").filter(isCutOff).map(aboutStandby)),
};

export const standbyBehind: FindingDefinition<"standby-behind"> = {
  code: "standby-behind",
  area: "members",
  severity: "warning",
  title: "a standby is not receiving changes from the active server",
  explanation:
    "The standby's data differs from the active server's and is not being updated, so a failover to it would lose writes. A standby can keep reporting \"replicating\" after it has lost its connection.",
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
  "If the relay is down, start it, but only while the cluster has all your data: chassis accept even an empty Southbound from a newly started relay. Otherwise check the network path to it. The quorum does not depend on the relay.",
);

const MISADDRESSED_RELAY: Pick<Subject, "title" | "remedy"> = {
  title: "a relay's entry in the site file leads to a Raft member",
  remedy: advice("repair", {
    text: 'Give the relay its own client address in the site file, as in sb: { relay: true, remote: "tcp:HOST:PORT" }. On Kolla, the first relay has port 16641.',
    needs: "site-file",
  }),
};

export const relayDisconnected: FindingDefinition<"relay-disconnected"> = {
  code: "relay-disconnected",
  area: "clients",
  severity: "warning",
  title: "a relay is disconnected from its upstream servers",
  explanation:
    "The relay's clients receive no updates and cannot write. A relay reports this 30 s after it loses the connection.",
  remedy: {
    kind: "repair",
    text: 'Check that the servers in the relay\'s "relay:" argument are running, and check the network and certificates between them and the relay. The relay keeps trying to reconnect, so repair an empty Southbound first.',
  },
  sources: ["server"],
  sightings: 2,
  order: "consequence",
  check: ({ view }) =>
    [...serversWith(view, "relay"), ...misaddressedRelays(view)].flatMap((relay): Subject[] => {
      const { member, row, seen } = relay;
      if (row?.model === "clustered")
        return [
          { ...MISADDRESSED_RELAY, members: [member], evidence: [inServerRow(member, 'the model is "clustered"')] },
        ];
      if (row === undefined && seen.status?.ok === true) return [silentPortOf(relay)];
      if (row === undefined)
        return [
          {
            title: "a relay is down or unreachable",
            members: [member],
            evidence: [inServerRow(member, "the relay is not responding")],
            remedy: START_RELAY,
          },
        ];
      const text = `the relay reports that it is not connected${row?.hasSchema === false ? "; it has never reached an upstream server" : ""}`;
      return row.connected ? [] : [{ members: [member], evidence: [inServerRow(member, text)] }];
    }),
};

/** The control socket shows that the relay runs, so its listeners or the network must explain the silence. */
function silentPortOf(relay: MemberView): Subject {
  return {
    title: "a relay is running, but its client port is not responding",
    members: [relay.member],
    evidence: [inServerRow(relay.member, "the relay responds only on its control socket")],
    remedy: advice("repair", CHECK_LISTENERS),
    ...clientAddressRemedy(relay, { members: [relay] }),
  };
}

function misaddressedRelays({ relays }: DatabaseView): MemberView[] {
  return relays.filter(({ row }) => row?.model === "clustered");
}

const NAME_SOURCE: Sentences = [
  "Give ovnha the addresses of the servers that accept writes.",
  { text: "You can add them to the site file.", needs: "site-file" },
];

export const notJudged: FindingDefinition<"not-judged"> = {
  code: "not-judged",
  area: "quorum",
  severity: "info",
  title: "some checks are not possible for relays and standalone servers",
  explanation:
    "These servers report less than Raft members do, so ovnha lists what it could not check. If ovnha cannot identify the server that accepts writes, it reports the health as unknown.",
  remedy: { kind: "none", text: "If the unchecked items matter to you, verify them manually." },
  sources: ["server"],
  sightings: 1,
  check({ view }) {
    if (layoutOf(view).kind === "cluster") return serversWith(view, "relay").flatMap(relayLag);
    const isUnseen = isSourceUnseen(view);
    const about = ({ member }: MemberView, text: string, remedy?: Sentences): Subject => ({
      members: [member],
      evidence: [inServerRow(member, `not checked: ${text}`)],
      ...(remedy === undefined ? {} : { remedy: advice("inspect", remedy) }),
    });
    const isAlone = view.members.length === 1;
    return [
      ...serversWith(view, "relay").flatMap((server) =>
        isUnseen ? [about(server, "this relay's upstream servers", NAME_SOURCE)] : relayLag(server),
      ),
      ...serversWith(view, "standby").flatMap((server) => {
        const { sync, rows } = server.seen.standalone ?? {};
        if (isUnseen)
          return [
            about(
              server,
              `the active server${sync?.source ? `, ${sync.source}` : ""}; this server is read-only`,
              NAME_SOURCE,
            ),
          ];
        if (hasNoActive(view) || isCutOff(server) || behindOf(server).length > 0) return [];
        const text =
          "automatic failover. Stalled replication is detected only after a switch, router or port is added or removed";
        return [about(server, rows?.behind === undefined ? "whether this standby has the active server's data" : text)];
      }),
      ...(isUnseen ? serversWith(view, "unknown") : []).map((server) =>
        about(
          server,
          "whether this server is active or a standby",
          "Check that the server responds at its client address and on its control socket.",
        ),
      ),
      ...(isAlone ? serversWith(view, "active") : []).map((server) =>
        about(server, "whether this server has a standby (an active server does not list its standbys)"),
      ),
    ];
  },
};

function relayLag({ member, row }: MemberView): Subject[] {
  const evidence = [inServerRow(member, "not checked: this relay's replication lag")];
  return row?.connected === true ? [{ members: [member], evidence }] : [];
}
