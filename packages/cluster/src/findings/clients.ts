/** Clients, certificates and scripts. */
import { hostOf } from "../address.ts";
import type { Line } from "../observe/log-lines.ts";
import { failureText, isObserversFailure } from "../quorum/view.ts";
import { advice, type FindingDefinition } from "./definition.ts";
import { inServerRow, inStatus, unanswered } from "./evidence.ts";
import type { Answer } from "../observe/types.ts";
import { clientAddressRemedy } from "./client-address.ts";
import { MISSING_KEY, PROTOCOL_MISMATCH, RELOAD_KEYS } from "./socket-errors.ts";

export const clientPortSilent: FindingDefinition<"client-port-silent"> = {
  code: "client-port-silent",
  area: "clients",
  severity: "warning",
  title: "a member runs but does not answer its clients",
  explanation: "Its control socket answers, and its port for clients does not.",
  remedy: {
    kind: "repair",
    text: "A person must decide how clients reach this server. Check where it listens (ovsdb-server/list-remotes), its certificates, and the firewall for that port.",
  },
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap((own) => {
      const { server, status } = own.seen;
      if (status?.ok !== true || !isNoAnswer(server) || isObserversFailure(server)) return [];
      return [{ members: [own.member], evidence: [unanswered(failureText(server))], ...clientAddressRemedy(own) }];
    }),
};

const NO_COMMANDS = advice(
  "repair",
  "No command reaches this member, so ovnha cannot repair it. A person must decide how to correct what ssh, sudo or kubectl reports.",
);

export const controlSilent: FindingDefinition<"control-silent"> = {
  code: "control-silent",
  area: "clients",
  severity: "info",
  title: "the control socket of a member does not answer",
  explanation: "The member serves its clients. Without its control socket, it is unknown which members it hears.",
  remedy: {
    kind: "inspect",
    text: "A person must decide how this user reaches the socket. Check its path in the site file, and which users may open it.",
  },
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { server, status } }) => {
      if (server?.ok !== true || status?.ok !== false) return [];
      const subject = { members: [member], evidence: [unanswered(failureText(status))] };
      if (status.error.reason === "TRANSPORT_FAILED") return [{ ...subject, remedy: NO_COMMANDS }];
      return isNoAnswer(status) ? [subject] : [];
    }),
};

export const partialCapture: FindingDefinition<"partial-capture"> = {
  code: "partial-capture",
  area: "clients",
  severity: "warning",
  title: "a status is incomplete",
  explanation:
    "Lines are missing, so parts of the verdict are missing too. Perhaps the text was cut when it was copied.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether the missing lines matter. If the text was copied, copy it again up to the last line under Servers.",
  },
  sources: ["status"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, status }) => {
      const missing = (["role", "term", "servers"] as const).filter((name) => status?.[name] === undefined);
      if (status === undefined || missing.length === 0) return [];
      return [{ members: [member], evidence: [inStatus(member, `has no ${missing.join(", ")}`)] }];
    }),
};

export const badAnswer: FindingDefinition<"bad-answer"> = {
  code: "bad-answer",
  area: "clients",
  severity: "warning",
  title: "the answer of a member could not be read",
  explanation: "Another program may listen at that address, or the release prints a status that is not known here.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether that address is right. Check which program listens there. If it is ovsdb-server, report the answer as a bug of ovnha.",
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
                ...(answer === own.seen.server && clientAddressRemedy(own)),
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
  title: "clients refuse the servers because their data is old",
  explanation:
    "Clients remember the highest index that they have seen. After a cluster was rebuilt, its index starts again from the beginning.",
  remedy: {
    kind: "repair",
    text: "A person must decide whether this cluster has the valid data. If so, reset what the clients remember (sb-cluster-state-reset, nb-cluster-state-reset). Do not restart them instead: the service of ovn-northd can stop the databases of its host too.",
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
  explanation: "They try the next address that they know.",
  remedy: {
    kind: "inspect",
    text: "A person must decide which addresses the clients use. Give them the addresses of all members, and check the network of that member.",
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
  },
};

/** Hosts whose clients did not answer a probe within the hour. A problem of one host affects fewer. */
const SILENT_HOSTS_LEAST = 10;

export const clientReconnects: FindingDefinition<"client-reconnects"> = {
  code: "client-reconnects",
  area: "clients",
  severity: "warning",
  title: "clients on many hosts lose their connection",
  explanation:
    "They do not answer the probes of the server in time. Each one then downloads the whole database again, which makes the server slower.",
  remedy: {
    kind: "repair",
    text: "A person must decide how long clients may be silent. Raise the inactivity probes on both sides (ovn-remote-probe-interval, Connection.inactivity_probe). Let the clients reconnect in groups, or through relays.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["slow-poll"],
    lasts: "while repeated",
    pattern: /: no response to inactivity probe/,
    least: SILENT_HOSTS_LEAST,
    keep({ view }, _member, matching) {
      const own = new Set(view.configured.map(({ address }) => hostOf(address)));
      const hosts = new Map<string, Line>();
      for (const line of matching) {
        const end = line.text.indexOf(": no response to inactivity probe");
        const host = hostOf(line.text.slice(line.text.lastIndexOf(" ", end - 1) + 1, end).replace(/^.*\|/, ""));
        if (host !== undefined && !own.has(host)) hosts.set(host, line);
      }
      return [...hosts.values()].sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
    },
  },
};

export const tlsError: FindingDefinition<"tls-error"> = {
  code: "tls-error",
  area: "clients",
  severity: "warning",
  title: "TLS connections fail",
  explanation: "A certificate has expired, or the other side does not trust its issuer.",
  remedy: {
    kind: "repair",
    text: `A person must decide which certificates to renew. Check their dates and issuers, for the members and for the clients. ${RELOAD_KEYS}`,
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
      "disconnected",
      "member-silent",
      "remotes-unreachable",
      "joining-stuck",
      "relay-disconnected",
      "standby-cut-off",
    ],
    lasts: "while repeated",
    pattern:
      /certificate (has )?expired|certificate verify failed|Private key must be configured|SSL_(accept|connect): .{0,300}error|received \S{1,10} data on \S{1,10} channel/i,
    advise(_context, _member, matching) {
      const last = matching.at(-1)?.text ?? "";
      if (last.includes("must be configured")) return `${MISSING_KEY} ${RELOAD_KEYS}`;
      return /wrong version number| data on \S{1,10} channel/.test(last) ? PROTOCOL_MISMATCH : undefined;
    },
  },
};

export const descriptorsExhausted: FindingDefinition<"descriptors-exhausted"> = {
  code: "descriptors-exhausted",
  area: "clients",
  severity: "warning",
  title: "a server has no file descriptors left",
  explanation: "It runs, but it accepts no new connection from clients, from members or on its control socket.",
  remedy: {
    kind: "repair",
    text: "A person must decide on a higher limit. Raise it for the running process (`prlimit --pid PID --nofile=65536`) and for its service (LimitNOFILE). Then look for a client that leaks connections.",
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
  title: "an address leads to another database of OVN",
  explanation: "The Northbound and the Southbound address are probably swapped. The servers may be healthy.",
  remedy: {
    kind: "repair",
    text: "A person must decide which address is meant. Swap the addresses in --nb and --sb, or in the site file. Northbound usually has port 6641, and Southbound 6642. For a database of the interconnection, add --db ic-nb or --db ic-sb, or name it under databases in the site file.",
  },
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
  title: "writes through a follower fail and are repeated",
  explanation:
    "A follower forwards transactions to the leader. If many clients write at once, most of them are out of date when they arrive.",
  remedy: {
    kind: "repair",
    text: "A person must decide when to upgrade to 3.4 or later. Until then, let clients that write connect to the leader.",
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
  title: "the database is compacted by request again and again",
  explanation: "In releases before 3.1, each compaction on the leader causes an election.",
  remedy: {
    kind: "repair",
    text: "A person must decide whether that call is needed. Find what calls `ovsdb-server/compact`, such as a health check or a timer, and remove the call. The server compacts automatically.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["compaction-elections"],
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
  explanation: "The commands fail, and the script may take that for a broken database.",
  remedy: {
    kind: "repair",
    text: "A person must decide how to change the script. It can check with `ovsdb-tool db-is-clustered` first.",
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
