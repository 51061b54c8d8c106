/** Clients and scripts. */
import { MISSING_TOOL } from "./local-tool.ts";
import { FIX_LOCAL_TLS, isBlockedByLocalTls, LOCAL_TLS_TITLE, localTlsError } from "./local-tls.ts";
import { hostOf } from "../address.ts";
import type { Line } from "../observe/log-lines.ts";
import { failureText, isKnownByLogOnly, isObserversFailure } from "../quorum/view.ts";
import { advice, defineRemedy, type FindingDefinition } from "./definition.ts";
import { inServerRow, inStatus, unanswered } from "./evidence.ts";
import type { Answer } from "../observe/types.ts";
import { CHECK_LISTENERS, clientAddressRemedy, isClosedToClients } from "./client-address.ts";
import { RESET_ANY_CLIENT, resetAdvice } from "./client-reset.ts";

const CLOSED = { severity: "critical", title: "no member listens at an address that clients can reach" } as const;

export const clientPortSilent: FindingDefinition<"client-port-silent"> = {
  code: "client-port-silent",
  area: "clients",
  severity: "warning",
  title: "a member is running, but its client port is not responding",
  explanation:
    "The server responds on its control socket, but not at the address that clients use. The severity rises to critical if the listeners of all members show that no network client can connect.",
  remedy: {
    kind: "repair",
    text: CHECK_LISTENERS,
  },
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap((own) => {
      const { server, status } = own.seen;
      if (status?.ok !== true || !isNoAnswer(server) || isObserversFailure(server)) return [];
      if (localTlsError(own.seen) !== undefined) return [];
      const subject = { members: [own.member], evidence: [unanswered(failureText(server))] };
      return [{ ...subject, ...clientAddressRemedy(own, view), ...(isClosedToClients(view) && CLOSED) }];
    }),
};

export const localTlsUnusable: FindingDefinition<"local-tls-unusable"> = {
  code: "local-tls-unusable",
  area: "clients",
  severity: "warning",
  title: LOCAL_TLS_TITLE,
  explanation:
    "A TLS file on the machine that runs ovnha is missing, unreadable or invalid, so ovnha cannot connect to the client ports. This says nothing about the health of the cluster.",
  remedy: defineRemedy({ kind: "repair", text: FIX_LOCAL_TLS }),
  sources: ["observer"],
  sightings: 2,
  check({ view: { members } }) {
    // The no-answer finding reports this case.
    if (isBlockedByLocalTls(members)) return [];
    const errors = [...new Set(members.flatMap(({ seen }) => localTlsError(seen) ?? []))];
    return errors.length === 0 ? [] : [{ members: [], evidence: errors.map((text) => unanswered(text)) }];
  },
};

const NO_COMMANDS = advice(
  "repair",
  "Remote commands fail on this member, so ovnha cannot repair it. Fix the error that ssh, sudo or kubectl reports.",
);

export const controlSilent: FindingDefinition<"control-silent"> = {
  code: "control-silent",
  area: "clients",
  severity: "info",
  title: "a member's control socket is not responding",
  explanation:
    "The member is still serving clients, but ovnha cannot run `cluster/status` there to check its connections to the other members.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Check that the control socket exists, and that your user has permission to open it.",
      { text: "If its path is wrong, correct the site file.", needs: "site-file" },
    ],
  }),
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { server, status } }) => {
      if (server?.ok !== true || status?.ok !== false) return [];
      const subject = { members: [member], evidence: [unanswered(failureText(status))] };
      if (status.error.isToolMissing === true) return [{ ...subject, ...MISSING_TOOL }];
      if (status.error.reason === "TRANSPORT_FAILED") return [{ ...subject, remedy: NO_COMMANDS }];
      return isNoAnswer(status) ? [subject] : [];
    }),
};

export const partialCapture: FindingDefinition<"partial-capture"> = {
  code: "partial-capture",
  area: "clients",
  severity: "warning",
  title: "a member's cluster/status output is incomplete",
  explanation:
    "Lines are missing from the output, so some checks could not run. The text may have been truncated when it was copied.",
  remedy: {
    kind: "inspect",
    text: 'If you pasted the output, copy it again, including every line under "Servers:". Otherwise run the check again.',
  },
  sources: ["status"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, status }) => {
      const missing = (["role", "term", "servers"] as const).filter((name) => status?.[name] === undefined);
      if (status === undefined || missing.length === 0) return [];
      return [{ members: [member], evidence: [inStatus(member, `missing from the output: ${missing.join(", ")}`)] }];
    }),
};

export const badAnswer: FindingDefinition<"bad-answer"> = {
  code: "bad-answer",
  area: "clients",
  severity: "warning",
  title: "a member's response could not be parsed",
  explanation:
    "Another process may be listening at the member's address, or ovnha does not recognize the output of this Open vSwitch version.",
  remedy: {
    kind: "inspect",
    text: "Check which process is listening at the member's address. If it is ovsdb-server, report the response as an ovnha bug. Otherwise correct the address.",
  },
  sources: ["observer"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap((own) =>
      [own.seen.status, own.seen.server].flatMap((answer) =>
        answer?.ok === false && (answer.error.code === "MALFORMED_STATUS" || answer.error.code === "PROTOCOL")
          ? [
              {
                members: [own.member],
                evidence: [unanswered(failureText(answer))],
                ...(answer === own.seen.server && clientAddressRemedy(own, view)),
              },
            ]
          : [],
      ),
    ),
};

export const clientsSeeStaleData: FindingDefinition<"clients-see-stale-data"> = {
  code: "clients-see-stale-data",
  area: "clients",
  severity: "warning",
  title: "clients are rejecting the servers' data as stale",
  explanation:
    "A client rejects a server whose Raft log index is lower than one that the client has already seen. This happens when a cluster is recreated and its index starts again from the beginning.",
  remedy: {
    kind: "repair",
    text: `A client has seen newer data than the server has. If clients reject only one member, check that it catches up. If they reject all members, the cluster was rebuilt or restored. ${resetAdvice(RESET_ANY_CLIENT)} Do not restart the clients instead, because the ovn-northd service can also stop the databases on its host.`,
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "itself",
    isOfOthers: true,
    lasts: "while repeated",
    pattern: /clustered database server has stale data/,
  },
};

export const clientsDisconnected: FindingDefinition<"clients-disconnected"> = {
  code: "clients-disconnected",
  area: "clients",
  severity: "warning",
  title: "clients report that their server is disconnected from the cluster",
  explanation:
    "A client leaves a server that has lost contact with the cluster, and tries the next address in its list.",
  remedy: {
    kind: "inspect",
    text: "The server has no contact with a leader. Check whether it is partitioned or still joining, or the cluster has no quorum. Give the clients the addresses of all members.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["disconnected", "no-leader", "no-quorum", "peer-link-down"],
    isOfOthers: true,
    lasts: "while repeated",
    pattern: /clustered database server is disconnected from cluster/,
    least: 3,
    // A client's own log is the only evidence of what that client sees.
    standsAlone: (_context, own) => isKnownByLogOnly(own) && own.seen.logText === undefined,
  },
};

/** Hosts whose clients did not answer a probe within the hour. A problem of one host affects fewer. */
const SILENT_HOSTS_LEAST = 10;

export const clientReconnects: FindingDefinition<"client-reconnects"> = {
  code: "client-reconnects",
  area: "clients",
  severity: "warning",
  title: "clients on many hosts are losing their connections",
  explanation:
    "The server drops clients that do not answer its inactivity probe in time. Each client then downloads the whole database again, which slows the server further.",
  remedy: {
    kind: "repair",
    text: "Check that those hosts are up and reachable. If they are, raise the inactivity probe interval on the clients (ovn-remote-probe-interval) and on the server (Connection.inactivity_probe). Reconnect the clients in batches, or through relays.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["slow-poll", "server-busy"],
    lasts: "while repeated",
    pattern: /: no response to inactivity probe/,
    least: SILENT_HOSTS_LEAST,
    eventKeys: (lines) => lines.map((line) => droppedHost(line) ?? ""),
    keep({ view }, _member, matching) {
      const ignored = new Set([undefined, ...view.configured.map(({ address }) => hostOf(address))]);
      return matching.filter((line) => !ignored.has(droppedHost(line)));
    },
  },
};

function droppedHost({ text }: Line): string | undefined {
  const end = text.indexOf(": no response to inactivity probe");
  return hostOf(text.slice(text.lastIndexOf(" ", end - 1) + 1, end).replace(/^.*\|/, ""));
}

export const descriptorsExhausted: FindingDefinition<"descriptors-exhausted"> = {
  code: "descriptors-exhausted",
  area: "clients",
  severity: "warning",
  title: "a server has run out of file descriptors",
  explanation:
    "The server is running, but cannot accept new connections from clients, from other members or on its control socket.",
  remedy: {
    kind: "repair",
    text: "Raise the open file limit for the running process (`prlimit --pid PID --nofile=LIMIT`) and for its service (LimitNOFILE). Then look for a client that leaks connections.",
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: [
      "peer-link-down",
      "one-way-link",
      "network-split",
      "client-port-silent",
      "member-silent",
      "peer-hung",
      "peer-down",
    ],
    pattern: /Too many open files/,
  },
};

export const wrongDatabase: FindingDefinition<"wrong-database"> = {
  code: "wrong-database",
  area: "clients",
  severity: "warning",
  title: "a configured address serves a different OVN database",
  explanation:
    "The Northbound and Southbound addresses given to ovnha are probably swapped. ovnha cannot check the member until its address is correct.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Correct the addresses that you gave ovnha. Northbound usually uses port 6641, and Southbound 6642. If you meant an interconnection database, add --db ic-nb or --db ic-sb.",
      { text: 'You can also list that database under "databases" in the site file.', needs: "site-file" },
    ],
  }),
  sources: ["server"],
  sightings: 1,
  order: "cause",
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { servesInstead: other } }) =>
      other === undefined
        ? []
        : [{ members: [member], evidence: [inServerRow(member, `${other.via} serves ${other.database}`)] }],
    ),
};

export const prerequisiteStorm: FindingDefinition<"prerequisite-storm"> = {
  code: "prerequisite-storm",
  area: "clients",
  severity: "warning",
  title: "writes through a follower keep failing and being retried",
  explanation:
    "A follower forwards transactions to the leader. If many clients write at once, most transactions are out of date when they arrive, and must be retried.",
  remedy: {
    kind: "repair",
    text: "Upgrade to Open vSwitch 3.4 or later. Until then, send writes directly to the leader.",
    ifUpgraded: { version: "3.4", text: "Send writes directly to the leader." },
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    lasts: "while repeated",
    pattern: /does not match prerequisite \S+|prerequisite check failed/,
    least: 100,
  },
};

export const forcedCompaction: FindingDefinition<"forced-compaction"> = {
  code: "forced-compaction",
  area: "clients",
  severity: "warning",
  title: "something keeps requesting database compaction",
  explanation:
    "The server has received at least four compaction commands in the last hour. It does not respond during a requested compaction, so a long one on the leader causes an election.",
  remedy: {
    kind: "repair",
    text: "Find what calls `ovsdb-server/compact`, such as a health check or a timer, and remove the call. The server compacts automatically.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["slow-poll", "frequent-elections"],
    lasts: "while repeated",
    pattern: /compacting \S+ database by user request/,
    least: 4,
  },
};

export const clusterCommandOnStandalone: FindingDefinition<"cluster-command-on-standalone"> = {
  code: "cluster-command-on-standalone",
  area: "clients",
  severity: "warning",
  title: "a script uses cluster commands on a standalone database",
  explanation: "The commands fail, so the script may wrongly conclude that the database is broken.",
  remedy: {
    kind: "repair",
    text: "Change the script to run cluster commands only if `ovsdb-tool db-is-clustered FILE` succeeds.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    isOfOthers: true,
    lasts: "while repeated",
    pattern: /not a clustered database|Database is not clustered/i,
  },
};

function isNoAnswer(answer: Answer<unknown> | undefined): answer is Extract<Answer<unknown>, { readonly ok: false }> {
  return answer?.ok === false && (answer.error.code === "UNREACHABLE" || answer.error.code === "TIMEOUT");
}
