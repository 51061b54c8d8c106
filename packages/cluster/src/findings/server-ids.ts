/** Ids of servers: replaced, misused or changed. */
import { groupBy } from "./group.ts";
import type { Line } from "../observe/log-lines.ts";
import { isSameId, lineOf } from "../quorum/view.ts";
import type { Context, FindingDefinition, Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { quote } from "./logs.ts";
import type { Evidence } from "./types.ts";

const MISROUTED = /misrouted message \(addressed to/;

export const duplicateAddress: FindingDefinition<"duplicate-address"> = {
  code: "duplicate-address",
  area: "identity",
  severity: "warning",
  title: "two server ids have the same address",
  explanation:
    "The server lost its file and joined again with a new id, but its old id was never removed. The old id still counts for the quorum and can never vote.",
  remedy: {
    kind: "kick",
    text: "Run `ovnha recover`: it removes the id that is silent.",
    untilConfirmed:
      "Remove no id by hand. Run `ovnha recover`: it removes an id only when its server is known to be gone.",
  },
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
          return `${server.short} ${line.lastMessageMs === undefined ? "no message yet" : `last message ${line.lastMessageMs} ms ago`}`;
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
  title: "members send messages to an id that no longer exists at its address",
  explanation: "Members disagree about which server has an address. A wrong file may have been put in place.",
  remedy: {
    kind: "inspect",
    text: "Put no other file in place by hand. Run `ovnha recover`: it compares the ids and the files of all members, and keeps the best file.",
  },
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
  title: "another server answers at a member's address",
  explanation: "Name resolution or the network leads the members to a server with another id or another cluster.",
  remedy: {
    kind: "repair",
    text: "A person must decide which server belongs at that address. Check the name resolution of the members. Then reset the connections; release 3.7 and later do that automatically.",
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
  title: "a member has another server id than before",
  explanation: "Its database file was replaced, or its folder was empty when it started.",
  remedy: {
    kind: "inspect",
    text: "Run `ovnha recover`: it removes the old id from the cluster. Then find out what replaced the folder, or it will happen again.",
  },
  sources: ["history", "file"],
  sightings: 1,
  check: ({ view, history }) =>
    view.members.flatMap(({ member, serverId }) => {
      const past = history?.idOfMember[member];
      if (serverId === undefined || past === undefined || past === serverId) return [];
      return [{ members: [member], evidence: [inStatus(member, `server id ${serverId}, was ${past}`)] }];
    }),
};

export const mixedProtocols: FindingDefinition<"mixed-protocols"> = {
  code: "mixed-protocols",
  area: "identity",
  severity: "warning",
  title: "members use different protocols in their addresses",
  explanation:
    "Raft traffic to the tcp: members is not encrypted, and they can connect to the ssl: members only if they have certificates. This is expected during a move to TLS.",
  remedy: {
    kind: "rejoin",
    text: "A person must decide which protocol to use. Replace the other members one at a time, because the address of a member cannot be changed.",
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
