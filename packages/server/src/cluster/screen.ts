/**
 * Messages that no member of a working cluster sends. `@ovnha/raft` trusts its peers as ovsdb-server does, and would abort on
 * these, or write a file that it cannot read again. A member in a test's process closes the session instead.
 */
import { logEnd, type LogEntry, type Message, type RaftNode, termAt } from "@ovnha/raft";
import { addressFault, ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS, termOf, ZERO_UUID } from "@ovnha/raft/internal";

/** Servers in a configuration, and servers that join at one time. A member dials each of them. */
const SERVERS_MAX = 64;
/** How far a term may be ahead of ours. Numbers above 2^53 could not be counted on. */
const LEAP_MAX = 2 ** 32;
/** An index may be far ahead of ours, because the log of a rebuilt cluster starts high. Half of the safe numbers stay for counting. */
const INDEX_MAX = 2 ** 52 + LEAP_MAX;

/** Returns what is wrong with a message in the present state of the node, or undefined. */
export function flawOf(node: RaftNode, message: Message): string | undefined {
  if (message.from === ZERO_UUID || message.from === node.sid) return "its sender is not another server";
  if (termOf(message) > node.term + LEAP_MAX) return "its term is out of range";
  switch (message.type) {
    case "append_request":
      return message.term === 0 ? "it has no term" : flawOfAppend(node, message);
    case "append_reply": {
      const counts = node.role === "leader" && message.result === "OK" && [0, node.term].includes(message.term);
      const isBeyond = message.prev_log_index + message.n_entries >= logEnd(node);
      return counts && isBeyond ? "it acknowledges entries that were not sent" : undefined;
    }
    case "install_snapshot_request":
      if (message.last_index < 1 || message.last_index > INDEX_MAX) return "its index is out of range";
      if (message.term === 0 || message.last_term > message.term) return "its term is older than its snapshot";
      if (message.last_eid === ZERO_UUID) return "its data has no id";
      if (node.role === "leader" && message.term === node.term) return "this server is the leader for that term";
      return flawOfEntry({ servers: message.last_servers, election_timer: message.election_timer });
    case "execute_command_request":
      return message.result === ZERO_UUID ? "its data has no id" : undefined;
    case "add_server_request":
      if (node.adding.length + node.servers.length >= SERVERS_MAX) return `there are ${SERVERS_MAX} servers already`;
      return addressFault(message.address) && "its address is not a Raft address";
    case "add_server_reply":
      return new Set([...node.remotes, ...message.remote_addresses]).size > SERVERS_MAX && node.joining
        ? `it names more than ${SERVERS_MAX} servers`
        : undefined;
    default:
      return undefined;
  }
}

function flawOfAppend(node: RaftNode, request: Extract<Message, { type: "append_request" }>): string | undefined {
  let [index, term] = [request.prev_log_index, request.prev_log_term];
  for (const entry of request.log) {
    index++;
    if (entry.term < term || entry.term > request.term) return `the term of entry ${index} is out of order`;
    if (entry.data !== undefined && entry.eid === ZERO_UUID) return `entry ${index} has no id`;
    term = entry.term;
    const isCommitted = request.term >= node.term && index >= node.logStart && index <= node.commitIndex;
    if (isCommitted && termAt(node, index) !== term) return `it replaces entry ${index}, which is committed`;
    const flaw = flawOfEntry(entry);
    if (flaw !== undefined) return flaw;
  }
  return undefined;
}

function flawOfEntry({
  servers = {},
  election_timer: ms,
}: Pick<LogEntry, "servers" | "election_timer">): string | undefined {
  if (Object.keys(servers).length > SERVERS_MAX) return `it names more than ${SERVERS_MAX} servers`;
  const isValid = ms === 0 || (ms >= ELECTION_TIMER_MIN_MS && ms <= ELECTION_TIMER_MAX_MS);
  return isValid ? undefined : `its election timer of ${ms} ms is out of range`;
}
