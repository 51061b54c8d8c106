/** Finds the lines of `cluster/status` in other text, and notices a status that was cut. `exact.ts` reads them. */
import { type Draft, formOf, LABELS, type Labelled } from "./forms.ts";
import { PHASES, readServer } from "./scan.ts";
import type { ClusterStatus, ServerLine } from "./types.ts";

export type StatusLine = { readonly name: Labelled | "server"; readonly text: string };

/** A label, or the start of a server. The nickname after "Adding server " is not the start of another line. */
const START = new RegExp(
  `(?<![A-Za-z0-9])(?:${LABELS.join("|")})|(?<![^\\s>:|"])(?<!(?:Adding|Removing) server )[^\\s>:|"()]{1,64} \\([0-9a-f]{4} at(?= |$)`,
  "g",
);

/** Returns what precedes the first label of a line, and the lines from there on: a web page may have joined several. */
export function findStatusLines(line: string): { readonly prefix: string; readonly lines: StatusLine[] } {
  const starts = [...line.matchAll(START)].map(({ index }) => index);
  const lines = starts.map((start, turn): StatusLine => {
    const text = line.slice(start, starts[turn + 1]).trimEnd();
    return { name: formOf(text)?.name ?? "server", text };
  });
  return { prefix: line.slice(0, starts[0] ?? 0), lines };
}

/** The parser accepts any text after these labels. In a paste, other text is prose, or a word that was cut. */
const VALUES: Partial<Record<StatusLine["name"], RegExp>> = {
  name: /^Name: \w+$/,
  address: /^Address: (?:(?:tcp|ssl):\S+:\d+|unix:.+)$/,
  state: /^Status: (?:(?:joining|leaving|left) cluster|failed|cluster member|disconnected from the cluster \(.+\))$/,
  role: /^Role: (?:leader|follower|candidate)$/,
  electionStarted: /, reason: (?:timeout|leadership_transfer)$/,
  leader: /^Leader: \S+$/,
  vote: /^Vote: \S+$/,
};

/** What people write behind a line, such as `<-- this one` or `# down`. */
const REMARK = / (?:<--|<=|<<|←|#|\/\/|<- ).*$/;

/** Returns a line as the parser needs it, or undefined if the server cannot have printed it. */
export function readable({ name, text }: StatusLine): string | undefined {
  const line = text.replace(REMARK, "");
  if (name === "server") return readServer(line, 0) === undefined ? undefined : line;
  // A remark can also follow a single word without any mark.
  const bare = name === "role" || name === "leader" || name === "vote" ? line.split(" ", 2).join(" ") : line;
  const form = formOf(bare);
  const draft: Draft = { adding: [], unknownLines: [] };
  const isRead = VALUES[name]?.test(bare) !== false && form?.read(draft, bare, form.label.length) !== undefined;
  return isRead ? bare : undefined;
}

/** Without their end, these lines cannot be read. A server's line can, but `whyListIsCut` examines it. */
const CLOSED: ReadonlySet<string> = new Set([
  ...["clusterId", "serverId", "state", "adding", "removing", "role"],
  ...["electionStarted", "electionWon", "log", "servers", "server"],
]);

/** Returns whether a readable line shows that it has its end. */
export function isClosed({ name, text }: StatusLine): boolean {
  return CLOSED.has(name) || /^(?:Leader|Vote): (?:self|unknown|[0-9a-f]{4})$/.test(text);
}

/**
 * Returns whether the server can have printed exactly this line. The name of a Unix socket can contain blanks, but in a joined
 * line, such a blank more likely comes from the line break.
 */
export function isExact({ name, text }: StatusLine): boolean {
  if (readable({ name, text }) !== text || /unix:[^ )]* (?!(?:tcp|ssl|unix):)/.test(text)) return false;
  // Some editors end each part of a wrapped line with a backslash.
  if (/\S(?:tcp|ssl|unix):|\\/.test(text)) return false;
  if (name === "state") return !text.includes("(") || text.endsWith("(election timeout)");
  if (name === "connections") return /^Connections:(?: \(?(?:->|<-)[^ <>]+)*$/.test(text);
  if (name === "remotesForJoining") return /^Remotes for joining:(?: (?:(?:tcp|ssl):\S+:\d+|unix:\S+))*$/.test(text);
  const isChange = name === "adding" || name === "removing";
  if (!isChange && name !== "server") return true;
  if (!/^(?:\w+ server )?\S+ \([0-9a-f]{4} at \S+\)/.test(text)) return false;
  if (isChange) return PHASES.has(text.slice(text.lastIndexOf("(") + 1, -1));
  const { rest, votedFor = "" } = readServer(text, 0) ?? {};
  return rest === undefined && !votedFor.includes(" ");
}

/**
 * Returns why the list of servers cannot be trusted, or undefined. A list that lacks a line changes the majority, and a
 * leader's line that lacks its end looks like a member that has never answered.
 *
 * `isAtEnd`: the text ends in the last line of the status, without a line break.
 */
export function whyListIsCut(status: ClusterStatus, isAtEnd: boolean): string | undefined {
  const { servers, connections, serverId } = status;
  if (servers === undefined) return 'the "Servers:" list is missing';
  if (status.role === undefined || (connections === undefined && serverId === undefined))
    return "the first lines are missing";
  const cut = servers.find((server) => lacksEnd(status, server, isAtEnd && server === servers.at(-1)));
  return whyListIsIncomplete(status) ?? (cut && `the line for server ${cut.short} is truncated`);
}

/** Returns why a server may be missing from the list, or undefined. */
export function whyListIsIncomplete(status: ClusterStatus): string | undefined {
  const { servers, connections, state, serverId, adding, removing } = status;
  if (servers === undefined) return undefined;
  if (status.role === undefined && connections === undefined) return "the first lines are missing";
  if (connections === undefined && (status.unapplied ?? status.disconnections) !== undefined)
    return 'the "Connections:" line is missing';
  // A joining server learns the list with its first log entries.
  if (state === "joining cluster" && servers.length === 0 && (status.log?.end ?? 0) <= 1) return undefined;
  const self = servers.find(({ isSelf }) => isSelf);
  const isOnItsWay = state === "leaving cluster" || state === "left cluster" || removing?.short === serverId?.short;
  if (self === undefined && !(isOnItsWay && serverId !== undefined))
    return 'the "Servers:" list does not include the server itself';
  if (self !== undefined && serverId !== undefined && self.short !== serverId.short)
    return 'the "Servers:" list belongs to another server';
  // A server keeps one outgoing link for each other server, also while that server is down.
  const inMotion = [...adding, ...(removing === undefined ? [] : [removing])];
  const others = servers.filter((one) => one !== self);
  const links = (connections ?? []).filter(
    ({ direction, nickname }) => direction === "out" && inMotion.every((one) => one.nickname !== nickname),
  );
  const named = links.find(({ nickname }) => nickname !== "0000" && others.every((one) => one.nickname !== nickname));
  if (named !== undefined || links.length > others.length)
    return `"Connections:" includes ${named?.nickname ?? "a server"}, which is missing from the "Servers:" list`;
  return undefined;
}

function lacksEnd({ role, disconnections, servers }: ClusterStatus, server: ServerLine, isAtEnd: boolean): boolean {
  const { isSelf, nextIndex = 0, matchIndex, lastMessageMs, rest } = server;
  if (role !== "leader" || isSelf || lastMessageMs !== undefined) return false;
  if (matchIndex === undefined)
    return disconnections !== undefined || servers?.some((one) => one.nextIndex !== undefined) === true;
  // Releases that print "Disconnections" also print the last message of a server that has acknowledged an entry.
  if (disconnections !== undefined) return matchIndex > 0 || rest !== undefined;
  return isAtEnd && matchIndex > 0 && String(matchIndex).length < String(nextIndex - 1).length;
}
