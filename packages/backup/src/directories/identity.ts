/** The identity of a member, remembered outside of its database folder, and what has changed since. */
import { z } from "zod";
import { BackupError } from "../error.ts";

export { IDENTITY_PATH } from "@ovnha/cluster/internal";

/** The member that a database file belongs to. */
export interface FileIdentity {
  readonly database: string;
  readonly model: "standalone" | "clustered";
  /** Undefined: the member has not joined yet, or the file is standalone. */
  readonly cid?: string | undefined;
  readonly sid?: string | undefined;
  /** The Raft address. */
  readonly address?: string | undefined;
  /** Term and index of the last entry. Those of a member never decrease (Raft thesis §3.4, §3.6). */
  readonly term?: number | undefined;
  readonly lastIndex?: number | undefined;
}

/** What tells a file system from the one below its mount point. Neither a reboot nor formatting the disk changes it. */
export interface Volume {
  readonly mountPoint: string;
  /** The directory of the file system that is mounted there. */
  readonly root: string;
  readonly sizeBytes: number;
}

/** The owner and the permission bits of a directory. */
export type Access = { readonly uid: number; readonly gid: number; readonly mode: number };

export interface RememberedFile extends FileIdentity {
  readonly path: string;
  readonly sizeBytes: number;
  /** In ms since 1970. */
  readonly modifiedMs: number;
  readonly inode: string;
  /** The type of the file system, such as `ext4`. */
  readonly fileSystem: string;
  /** Undefined: the mount is unknown, or an earlier release saved the identity. */
  readonly volume?: Volume | undefined;
  /** Of the file's directory. Undefined: an earlier release saved the identity. */
  readonly directory?: Access | undefined;
}

export interface Remembered {
  readonly format: "ovnha-identity";
  readonly formatVersion: 1;
  /** In ms since 1970. */
  readonly rememberedMs: number;
  readonly files: readonly RememberedFile[];
}

const uuid = z.string().regex(/^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/);
const schema: z.ZodType<Remembered> = z.object({
  format: z.literal("ovnha-identity"),
  formatVersion: z.literal(1),
  rememberedMs: z.number(),
  files: z.array(
    z.object({
      database: z.string().min(1),
      model: z.enum(["standalone", "clustered"]),
      cid: uuid.optional(),
      sid: uuid.optional(),
      address: z.string().optional(),
      term: z.number().int().min(0).optional(),
      lastIndex: z.number().int().min(0).optional(),
      path: z.string().min(1),
      sizeBytes: z.number().min(0),
      modifiedMs: z.number(),
      inode: z.string(),
      fileSystem: z.string(),
      volume: z.object({ mountPoint: z.string(), root: z.string(), sizeBytes: z.number().min(0) }).optional(),
      directory: z.object({ uid: z.int().min(0), gid: z.int().min(0), mode: z.int().min(0) }).optional(),
    }),
  ),
});

/** Parses a remembered identity. `path` is for messages. @throws BackupError `IDENTITY` */
export function parseRemembered(text: string, path: string): Remembered {
  const bad = (what: string): BackupError =>
    new BackupError("IDENTITY", `${path} ${what}`, {
      path,
      remedy:
        "check that the database files belong to this member. Then delete the identity file, and run `ovnha backup check-dirs`",
    });
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw bad(`is not valid JSON: ${(cause as Error).message}`);
  }
  const read = schema.safeParse(json);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw bad(`is not a valid identity file: ${issue?.path.join(".") || "the file"}: ${issue?.message ?? ""}`);
}

export function formatRemembered(remembered: Remembered): string {
  return `${JSON.stringify(remembered, undefined, 2)}\n`;
}

export type IdentityChange =
  | "wiped"
  | "other-cluster"
  | "other-server"
  | "other-address"
  | "other-model"
  | "other-database"
  | "went-back"
  | "other-file-system";

export interface IdentityFinding {
  readonly change: IdentityChange;
  readonly message: string;
  readonly remedy: string;
  /** True if starting the server could damage the cluster. */
  readonly fatal: boolean;
}

const REJOIN =
  "do not start the server. Run `ovnha recover`, which gives this member a new database file or rebuilds the cluster from the newest file";
const REJOINED =
  "no action is needed if this member has rejoined its cluster. Run `ovnha doctor` to check for a stale server ID";
const MADE = `no action is needed if a start script such as ovn-ctl converted the file to a cluster. Otherwise ${REJOIN}`;

/**
 * Compares a file with what was remembered about it. `now` is undefined if the file does not exist. Returns nothing for the file of
 * the same member with the same or a newer state. `identityPath` is for the remedies.
 */
export function compareIdentity(
  before: RememberedFile,
  now: RememberedFile | undefined,
  identityPath = "the identity file",
): IdentityFinding[] {
  if (now === undefined) {
    const server = before.sid === undefined ? "" : ` of server ${before.sid}`;
    const message = `${before.path} is missing. An earlier check found the ${before.database} file${server} there, so the disk was probably wiped, or the right volume is not mounted`;
    return [{ change: "wiped", message, remedy: REJOIN, fatal: true }];
  }
  // A member that got its check from `protect` has no command `ovnha`.
  const restored = `if a deliberate restore created this file, run \`ovnha accept\` on a machine with the site file, or delete ${identityPath} here. Otherwise ${REJOIN}`;
  const findings: IdentityFinding[] = [];
  const find = (change: IdentityChange, message: string, remedy: string = restored, fatal = true): unknown =>
    findings.push({ change, message: `${before.path} ${message}`, remedy, fatal });
  if (now.database !== before.database) {
    find(
      "other-database",
      `now contains ${now.database}, but previously contained ${before.database}`,
      `put this member's ${before.database} file back`,
    );
    return findings;
  }
  if (now.model !== before.model) {
    // Start scripts convert standalone files to clustered ones, but never the other way round.
    const isMade = now.model === "clustered";
    find(
      "other-model",
      `has changed from a ${before.model} to a ${now.model} database`,
      isMade ? MADE : restored,
      !isMade,
    );
  }
  // A file from `ovsdb-tool join-cluster` can only ask to join. It cannot bootstrap a cluster, or vote as the old server.
  const isJoining = now.model === "clustered" && now.cid === undefined;
  if (isJoining && before.sid !== undefined && now.sid !== before.sid) {
    find(
      "other-server",
      `was replaced by the file of a new server that has not joined yet (server ID ${now.sid}, previously ${before.sid})`,
      REJOINED,
      false,
    );
    return findings;
  }
  if (before.cid !== undefined && now.cid !== before.cid)
    find("other-cluster", `now has cluster ID ${now.cid ?? "(none yet)"}, but previously had ${before.cid}`);
  if (before.sid !== undefined && now.sid !== before.sid) {
    // A start script can let the member join again after the check. It then serves for months before the next check sees its id.
    const hasRejoined = now.cid !== undefined && now.cid === before.cid && now.address === before.address;
    const message = `now has server ID ${now.sid ?? "(none)"}, but previously had ${before.sid}`;
    find("other-server", message, hasRejoined ? REJOINED : restored, !hasRejoined);
  }
  if (before.address !== undefined && now.address !== undefined && now.address !== before.address)
    find("other-address", `now has the Raft address ${now.address}, but previously had ${before.address}`);
  if (findings.length === 0) {
    const older = wentBack(before, now);
    if (older !== undefined) find("went-back", older, REJOIN);
  }
  if (now.fileSystem !== before.fileSystem)
    find(
      "other-file-system",
      `is now on ${now.fileSystem}, but was previously on ${before.fileSystem}, so a mount may be missing`,
      "mount the right file system",
      false,
    );
  return findings;
}

/** A server with an older state can vote twice in one term, or lack entries that it has acknowledged. */
function wentBack(before: FileIdentity, now: FileIdentity): string | undefined {
  if (before.term !== undefined && now.term !== undefined && now.term < before.term)
    return `went back from Raft term ${before.term} to ${now.term}, so it was replaced by an older copy`;
  const sameTerm = before.term === now.term;
  if (sameTerm && before.lastIndex !== undefined && now.lastIndex !== undefined && now.lastIndex < before.lastIndex)
    return `went back from log index ${before.lastIndex} to ${now.lastIndex}, so it was truncated or replaced by an older copy`;
  return undefined;
}
