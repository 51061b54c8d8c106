/** The database files that were inspected, with what connects them to the cluster. */
import { fileFacts } from "../observe/file-facts.ts";
import type { FileFacts } from "../observe/types.ts";
import type { ConfiguredServer } from "../quorum/view.ts";
import type { Context, Subject } from "./definition.ts";
import type { Evidence } from "./types.ts";

export interface MemberFile {
  readonly member: string;
  readonly facts: FileFacts;
  /** When it was inspected (Unix time, ms). */
  readonly atMs: number | undefined;
  readonly server: ConfiguredServer | undefined;
  readonly about: Pick<Subject, "members" | "servers" | "witnesses">;
}

/** Returns the file of each member that has one. The leader is a witness if it does not hear or not list the server. */
export function filesOf({ view, quorum }: Context): MemberFile[] {
  return view.members.flatMap(({ member, seen, hasAnswered, serverId }) => {
    if (seen.file === undefined) return [];
    const facts = fileFacts(seen.file);
    // A server that runs with another id does not use this file.
    const running = hasAnswered ? serverId : undefined;
    if (running !== undefined && facts.serverId !== undefined && running !== facts.serverId) return [];
    const server = view.configured.find((one) =>
      one.serverId === undefined ? one.short === facts.serverId?.slice(0, 4) : one.serverId === facts.serverId,
    );
    const voter = quorum.voters.find(({ key }) => key === server?.key);
    const leader = view.leader?.member;
    const isWitness =
      leader !== undefined && leader !== member && (voter === undefined || voter.silentTo.includes(leader));
    const about = {
      members: [member],
      ...(server === undefined ? {} : { servers: [server.key] }),
      witnesses: isWitness ? [leader] : [],
    };
    return [{ member, facts, atMs: seen.file.atMs, server, about }];
  });
}

/** Returns evidence from a database file. */
export function inFile(member: string, text: string): Evidence {
  return { source: "file", member, text };
}
