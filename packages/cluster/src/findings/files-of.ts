/** The database files that were inspected, with what connects them to the cluster. */
import type { MemberSample } from "../history/history.ts";
import { diskOf, type FileFacts, type MemberObservation } from "../observe/types.ts";
import type { ConfiguredServer } from "../quorum/view.ts";
import type { Context, Subject } from "./definition.ts";
import { isCloned } from "./identity.ts";
import type { Evidence } from "./types.ts";

export interface MemberFile {
  readonly member: string;
  readonly facts: FileFacts;
  /** When the reading began (Unix time, ms). */
  readonly atMs: number;
  /** Its server may have written more since. */
  readonly isRunning: boolean;
  readonly server: ConfiguredServer | undefined;
  readonly about: Pick<Subject, "members" | "servers" | "witnesses">;
}

/**
 * Returns the file of each member that has one. The leader can witness one fact only: that a former member is not listed.
 * Silence says nothing about a file.
 */
export function filesOf({ view, quorum }: Context): MemberFile[] {
  return view.members.flatMap(({ member, seen, hasAnswered, serverId }) => {
    const disk = diskOf(seen);
    const facts = disk?.file;
    if (seen.disk === undefined || facts === undefined) return [];
    // A server that runs with another id does not use this file.
    const running = hasAnswered ? serverId : undefined;
    if (running !== undefined && facts.serverId !== undefined && running !== facts.serverId) return [];
    // What a copy lacks says nothing about the server with the original.
    const server = isCloned(view, facts.serverId)
      ? undefined
      : view.configured.find((one) =>
          one.serverId === undefined ? one.short === facts.serverId?.slice(0, 4) : one.serverId === facts.serverId,
        );
    const leader = view.leader?.member;
    const isFormer =
      facts.hasLeft === true || (facts.servers !== undefined && !((facts.serverId ?? "") in facts.servers));
    const isWitness =
      leader !== undefined &&
      leader !== member &&
      isFormer &&
      server === undefined &&
      facts.clusterId === view.clusterId;
    const about = {
      members: [member],
      ...(server === undefined ? {} : { servers: [server.key] }),
      witnesses: isWitness ? [leader] : [],
    };
    // The server may have started since the reading, or run where its host does not show it.
    const isHeard = quorum.voters.some(({ key, liveness }) => key === server?.key && liveness === "live");
    const isRunning = running !== undefined || isHeard || disk?.process === "running";
    return [{ member, facts, atMs: seen.disk.atMs - seen.disk.tookMs, isRunning, server, about }];
  });
}

/** Returns evidence from a database file. */
export function inFile(member: string, text: string): Evidence {
  return { source: "file", member, text };
}

/** Returns the last state of a member that was known before its file was read. */
export function sampleBeforeDisk({ history }: Context, { member, disk }: MemberObservation): MemberSample | undefined {
  if (disk === undefined) return undefined;
  return history?.samples.findLast(({ atMs, wallMs = atMs }) => wallMs < disk.atMs - disk.tookMs)?.members[member];
}
