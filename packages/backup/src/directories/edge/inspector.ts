/** Reads files and folders of this machine directly, and those of another host through its runner. It changes nothing. */
import { readdir, readFile, realpath, stat, statfs } from "node:fs/promises";
import type { DatabaseLayout } from "@ovnha/cluster/internal/core";
import { parseSpace, SPACE_FORMAT, usableBytes } from "@ovnha/cluster/internal";
import { inspect } from "@ovnha/dbfile";
import { ZERO_UUID } from "@ovnha/client/core";
import type { Runner } from "@ovnha/runner";
import type { FileIdentity } from "../identity.ts";
import { BackupError } from "../../error.ts";
import { Host } from "../../host/edge/host.ts";

export interface Stat {
  readonly kind: "folder" | "file" | "other";
  readonly uid: number;
  readonly gid: number;
  readonly user: string | undefined;
  readonly group: string | undefined;
  /** Permission bits. */
  readonly mode: number;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Decimal. */
  readonly inode: string;
}

/** Reads one host. Methods return undefined for a path that does not exist, and throw for any other failure. */
export interface Inspector {
  readonly host: string;
  /** Whether it reads this machine. */
  readonly isHere: boolean;
  stat(path: string): Promise<Stat | undefined>;
  /** Returns the path without symbolic links. */
  real(path: string): Promise<string>;
  /** Returns what the user `uid` can still use of the file system. */
  free(path: string, uid: number): Promise<{ readonly bytes: number; readonly inodes: number | undefined }>;
  /** Returns the size of the file system, in bytes. */
  capacity(path: string): Promise<number>;
  names(path: string): Promise<readonly string[]>;
  text(path: string): Promise<string | undefined>;
  /** @throws DbFileError, or an `Error`, if the file cannot be read. */
  identity(path: string): Promise<FileIdentity & { readonly damage?: string | undefined }>;
}

/** Limit for the names of one folder; further names are ignored. */
const NAMES_MAX = 10_000;

function missing(error: unknown): undefined {
  if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
  throw error;
}

/** Inspects this machine. */
export function localInspector(signal?: AbortSignal): Inspector {
  let users: Promise<ReadonlyMap<number, string>> | undefined;
  let groups: Promise<ReadonlyMap<number, string>> | undefined;
  return {
    host: "this host",
    isHere: true,
    async stat(path) {
      const found = await stat(path, { bigint: true }).catch(missing);
      if (found === undefined) return undefined;
      users ??= namesById("/etc/passwd");
      groups ??= namesById("/etc/group");
      const [uid, gid] = [Number(found.uid), Number(found.gid)];
      return {
        kind: found.isDirectory() ? "folder" : found.isFile() ? "file" : "other",
        uid,
        gid,
        user: (await users).get(uid),
        group: (await groups).get(gid),
        mode: Number(found.mode) & 0o7777,
        sizeBytes: Number(found.size),
        modifiedMs: Number(found.mtimeMs),
        inode: String(found.ino),
      };
    },
    real: (path) => realpath(path),
    async free(path, uid) {
      const space = await statfs(path);
      // File systems without a fixed number of inodes report 0 of 0.
      return { bytes: usableBytes(space, uid === 0), inodes: space.files === 0 ? undefined : space.ffree };
    },
    capacity: (path) => statfs(path).then(({ blocks, bsize }) => blocks * bsize),
    names: async (path) => (await readdir(path)).slice(0, NAMES_MAX),
    text: (path) => readFile(path, "utf8").catch(missing),
    identity: (path) => nativeIdentity(path, signal),
  };
}

async function namesById(path: string): Promise<ReadonlyMap<number, string>> {
  const text = await readFile(path, "utf8").catch(() => "");
  const entries = text.split("\n").map((line) => line.split(":"));
  return new Map(
    entries.flatMap(([name, , id]) => (name === undefined || id === undefined ? [] : [[Number(id), name]])),
  );
}

async function nativeIdentity(
  path: string,
  signal: AbortSignal | undefined,
): Promise<FileIdentity & { readonly damage?: string | undefined }> {
  const found = await inspect(path, { signal, unpack: false });
  const damage =
    found.refusal ??
    (found.damage === undefined ? undefined : `the file is damaged from offset ${found.damage.offset} to its end`);
  if (found.format === "standalone") return { database: found.name, model: "standalone", damage };
  const cid = found.clusterId === ZERO_UUID ? undefined : found.clusterId;
  const common = {
    database: found.name,
    model: "clustered",
    cid,
    sid: found.serverId,
    address: found.localAddress,
    damage,
  } as const;
  if (found.format === "joining") return common;
  // A leader of a newer term may truncate the entries of an older one, so their index does not show that a file went back.
  const isOfTerm = found.lastTerm >= found.term;
  return {
    ...common,
    term: Math.max(found.term, found.lastTerm),
    ...(isOfTerm ? { lastIndex: found.logEnd - 1 } : {}),
  };
}

/** Inspects another host. Its own ovsdb-tool reads the database files, and reports neither term nor index. */
export function remoteInspector(runner: Runner, servers: readonly DatabaseLayout[], signal?: AbortSignal): Inspector {
  const host = new Host(runner.name, runner, signal);
  const must = async (...command: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await host.run(command);
    // env(1) reports a program that does not exist with the exit code 127.
    if (exitCode === 127)
      throw new BackupError("NO_TOOL", `${runner.name}: ${stderr.trim()}`, {
        remedy: "install the missing tool on that host, or run the check directly on that host",
      });
    if (exitCode !== 0)
      throw new Error(`${runner.name}: ${stderr.trim() || `${command[0]} exited with code ${exitCode}`}`);
    return stdout;
  };
  return {
    host: runner.name,
    isHere: false,
    async stat(path) {
      const found = await host.find(path);
      if (found === undefined) return undefined;
      const { uid, gid, owner, mode, sizeBytes, modifiedMs, inode, isFolder } = found;
      return {
        kind: isFolder ? "folder" : "file",
        uid,
        gid,
        user: owner.user,
        group: owner.group,
        mode,
        sizeBytes,
        modifiedMs,
        inode,
      };
    },
    real: async (path) => (await must("readlink", "-f", "--", path)).replace(/\n$/, ""),
    async free(path, uid) {
      const output = await must("stat", "-f", "-c", `${SPACE_FORMAT} %d %c`, "--", path);
      const [space = "", inodes, all] = output.trim().split(" ");
      return { bytes: usableBytes(parseSpace(space), uid === 0), inodes: all === "0" ? undefined : Number(inodes) };
    },
    async capacity(path) {
      const { blocks, bsize } = parseSpace(await must("stat", "-f", "-c", SPACE_FORMAT, "--", path));
      return blocks * bsize;
    },
    names: async (path) => (await must("ls", "-A", "--", path)).split("\n").slice(0, NAMES_MAX),
    async text(path) {
      if ((await host.find(path)) === undefined) return undefined;
      return must("cat", "--", path);
    },
    async identity(path) {
      const { toolPrefix = [], toolFile = path } = servers.find(({ file }) => file === path) ?? {};
      const tool = (command: string): Promise<string> =>
        must(...toolPrefix, "ovsdb-tool", command, toolFile).then((text) => text.trim());
      const database = await tool("db-name");
      const { exitCode } = await host.run([...toolPrefix, "ovsdb-tool", "db-is-clustered", toolFile]);
      if (exitCode === 2) return { database, model: "standalone" };
      // A member that has not joined has no cluster id: exit code 2.
      const cid = await tool("db-cid").catch(() => undefined);
      return {
        database,
        model: "clustered",
        cid: cid === ZERO_UUID ? undefined : cid,
        sid: await tool("db-sid"),
        address: await tool("db-local-address"),
      };
    },
  };
}
