/** Events of a Raft node as lines of ovsdb-server's log. The findings of `@ovnha/cluster` search for these words. */
import type { Note, RaftNode } from "@ovnha/raft";
import { majority } from "@ovnha/raft/internal";

const short = (id: string): string => id.slice(0, 4);

/** Returns undefined for events that ovsdb-server does not log. */
export function noteText(note: Note, node: RaftNode): readonly [level: "INFO" | "WARN", text: string] | undefined {
  const size = node.servers.length;
  switch (note.type) {
    case "election": {
      const reason = note.transfer ? "" : `${node.electionTimerMs} ms timeout expired, `;
      return ["INFO", `term ${note.term}: ${reason}starting election`];
    }
    case "role":
      if (note.role !== "leader") return undefined;
      return ["INFO", `term ${note.term}: elected leader by ${majority(size)}+ of ${size} servers`];
    case "leader":
      if (note.leader === node.sid) return undefined;
      return ["INFO", `server ${short(note.leader)} is leader for term ${note.term}`];
    case "transfer":
      return ["INFO", `transferring leadership to ${short(note.to)} because ${note.why}`];
    case "election_timer":
      return ["INFO", `Election timer changed to ${note.ms}`];
    case "snapshot_sent":
      return ["INFO", `sending snapshot to server ${short(note.to)}, index ${note.index}`];
    case "snapshot_installed":
      return ["INFO", `installed snapshot with index ${note.index}`];
    case "left":
      return ["INFO", `${short(node.sid)}: finished leaving cluster ${short(node.cid)}`];
    case "failed":
      return ["WARN", `${note.why}, entering failure mode`];
    case "misrouted": {
      const details: Readonly<Record<string, string>> = {
        "misrouted message": ` (addressed to another server but we're ${short(node.sid)})`,
        "wrong cluster": ` ID (expected ${short(node.cid)})`,
      };
      return ["WARN", `message from ${short(note.from)}: ${note.why}${details[note.why] ?? ""}`];
    }
    case "unsynced_message":
      return ["WARN", `deferred ${note.message.type} message is past last synced index ${node.logSynced}`];
    default:
      return undefined;
  }
}
