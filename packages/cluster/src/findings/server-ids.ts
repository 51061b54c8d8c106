/** Ids of servers: replaced, misused or changed. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { ovnha } from "../advice/advice.ts";
import { groupBy } from "./group.ts";
import type { Line } from "../observe/log-lines.ts";
import { isSameId, lineOf } from "../quorum/view.ts";
import { type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { quote } from "./logs.ts";
import type { Evidence } from "./types.ts";

const MISROUTED = /misrouted message \(addressed to/;

export const duplicateAddress: FindingDefinition<"duplicate-address"> = {
  code: "duplicate-address",
  area: "identity",
  severity: "warning",
  title: "two server IDs have the same address",
  explanation:
    "A member lost its database file and rejoined under a new server ID, but its old ID was never removed. The stale ID still counts toward the quorum and can never vote.",
  remedy: defineRemedy({
    kind: "kick",
    text: { text: "Run {command} to remove the stale server ID.", command: ovnha("recover") },
    untilConfirmed: [
      "Do not remove either server ID manually.",
      {
        text: "Run {command}, which removes an ID only after verifying that its server is gone.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["status"],
  sightings: 1,
  check(context) {
    const { view, quorum } = context;
    return [...groupBy(view.configured, ({ address }) => address)].flatMap(([address, servers]): Subject[] => {
      if (servers.length < 2) return [];
      const ghosts = servers.filter(({ key }) => quorum.voters.some((voter) => voter.key === key && voter.isGhost));
      const about = ghosts.length > 0 ? ghosts : servers;
      // Followers hear nothing from each other. Only the leader knows, and the server that uses the address.
      const witnesses = view.voices.filter(
        (voice) => voice === view.leader || servers.some(({ view: own }) => own === voice),
      );
      const evidence = witnesses.map((voice) => {
        const ages = servers.map((server) => {
          const line = lineOf(voice, server);
          if (line === undefined) return `${server.short} not listed`;
          if (line.isSelf) return `${server.short} is this server`;
          return `${server.short} ${line.lastMessageMs === undefined ? "no message yet" : `last message ${formatDuration(line.lastMessageMs)} ago`}`;
        });
        return inStatus(voice.member, `${address}: ${ages.join(", ")}`);
      });
      const { authority } = view;
      const listed = `${address}: ${servers.map(({ short }) => short).join(", ")}`;
      const list: Evidence =
        authority === undefined ? { source: "status", text: listed } : inStatus(authority.member, listed);
      return [
        {
          members: about.map(({ short }) => `${short} (${address})`),
          servers: about.map(({ key }) => key),
          evidence: [...(evidence.length > 0 ? evidence : [list]), ...messagesToGhosts(context, about)],
          isAgreed: ghosts.length === 1 && evidence.length >= 2,
        },
      ];
    });
  },
};

export const misroutedMessages: FindingDefinition<"misrouted-messages"> = {
  code: "misrouted-messages",
  area: "identity",
  severity: "critical",
  title: "a server is receiving Raft messages meant for another server ID",
  explanation:
    "The other members expect a different server ID at this address. The server may have been started with the wrong database file.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Do not replace any database file manually.",
      {
        text: "Run {command} to compare all members' server IDs and files, and repair the cluster using the most recent usable file.",
        command: ovnha("recover"),
      },
    ],
  }),
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["no-leader", "no-quorum", "quorum-lost-to-dead-ids", "cloned-file", "peer-hung", "peer-link-down"],
    pattern: MISROUTED,
    least: 2,
    lasts: "while repeated",
    keep(context, _member, matching) {
      const lines = stillSent(context, matching);
      if (!isWorking(context)) return lines;
      // While the cluster works, messages to a replaced id are evidence for that finding, and those to others count here.
      const { view, quorum } = context;
      return lines.filter(({ text }) => {
        const id = addressee(text);
        const listed = view.configured.find((one) => id !== undefined && isSameId(one.serverId ?? one.short, id));
        if (id === undefined) return true;
        return listed !== undefined && !quorum.voters.some(({ key, isGhost }) => key === listed.key && isGhost);
      });
    },
  },
};

export const foreignServerAtAddress: FindingDefinition<"foreign-server-at-address"> = {
  code: "foreign-server-at-address",
  area: "identity",
  severity: "warning",
  title: "the wrong server is responding at a member's address",
  explanation:
    "Raft connections reach a server with a different server ID or cluster ID. DNS or routing may lead to the wrong host, or the member may have lost its database file.",
  remedy: {
    kind: "repair",
    text: "Make sure that each member's name resolves to the right host. Then reset the Raft connections to the wrong server, which Open vSwitch 3.7 and later do automatically.",
  },
  sources: ["log"],
  sightings: 2,
  log: {
    causedBy: "anyone",
    explains: [
      "peer-link-down",
      "one-way-link",
      "network-split",
      "cluster-id-mismatch",
      "foreign-inbound",
      "peer-hung",
      "peer-down",
    ],
    pattern: /(wrong cluster|unexpected server ID) \S+ \(expected/,
    least: 2,
    lasts: "while repeated",
  },
};

export const identityChanged: FindingDefinition<"identity-changed"> = {
  code: "identity-changed",
  area: "identity",
  severity: "warning",
  title: "a member's server ID has changed",
  explanation: "The member's database file was replaced, or its data directory was empty when the server started.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Run {command} to remove the old server ID from the cluster.", command: ovnha("recover") },
      "Find out what wiped or replaced the data directory, or it will happen again.",
    ],
  }),
  sources: ["history", "file"],
  sightings: 1,
  check: ({ view, history }) =>
    view.members.flatMap(({ member, serverId }) => {
      const past = history?.idOfMember[member];
      if (serverId === undefined || past === undefined || past === serverId) return [];
      return [{ members: [member], evidence: [inStatus(member, `server ID changed from ${past} to ${serverId}`)] }];
    }),
};

export const mixedProtocols: FindingDefinition<"mixed-protocols"> = {
  code: "mixed-protocols",
  area: "identity",
  severity: "warning",
  title: "the cluster has both tcp: and ssl: Raft addresses",
  explanation:
    "Raft traffic to the tcp: members is not encrypted, and they can connect to the ssl: members only if they have certificates. Usually a migration to TLS is unfinished.",
  remedy: {
    kind: "rejoin",
    text: 'Choose one protocol, and replace the members that use the other, one at a time. A Raft address cannot be changed in place. See "Move Raft to TLS" in the manual.',
  },
  sources: ["status"],
  sightings: 1,
  check({ view: { configured, authority } }) {
    const kinds = new Set(
      configured.flatMap(({ address }) => (address.startsWith("unix:") ? [] : address.split(":", 1))),
    );
    if (kinds.size < 2 || authority === undefined) return [];
    const text = configured.map(({ address }) => address).join(", ");
    return [{ members: [], evidence: [inStatus(authority.member, text)] }];
  },
};

/** A member repeats its messages with every heartbeat; older lines are from a sender that has stopped. In ms. */
const STILL_SENT_MS = 30_000;

/** Leaves out old messages to ids that no member lists any more. */
function stillSent({ view, wallMs }: Context, lines: readonly Line[]): readonly Line[] {
  const isListed = (id: string): boolean =>
    view.voices.some(({ status }) => status?.servers?.some(({ short }) => isSameId(short, id)) === true);
  return lines.filter(({ text, atMs }) => {
    const id = addressee(text);
    return id === undefined || atMs === undefined || atMs >= wallMs - STILL_SENT_MS || isListed(id);
  });
}

function isWorking({ view, quorum }: Context): boolean {
  return view.leader !== undefined && quorum.state !== "no";
}

/** The lines in logs about messages to ids that were replaced. */
function messagesToGhosts(context: Context, servers: readonly { readonly key: string }[]): Evidence[] {
  if (!isWorking(context)) return [];
  const { view, quorum, logs } = context;
  return logs.flatMap(({ member, wholeLines: lines = [] }) => {
    const said = stillSent(
      context,
      lines.filter(({ text }) => MISROUTED.test(text)),
    );
    const own = said.filter(({ text }) => {
      const id = addressee(text);
      const listed = view.configured.find((one) => id !== undefined && isSameId(one.serverId ?? one.short, id));
      const isGhost = quorum.voters.some(({ key, isGhost: is }) => key === listed?.key && is);
      return isGhost && servers.some(({ key }) => key === listed?.key);
    });
    return own.length === 0 ? [] : [quote(member, own, MISROUTED)];
  });
}

function addressee(text: string): string | undefined {
  return /addressed to ([\da-f-]{4,36})/.exec(text)?.[1];
}
