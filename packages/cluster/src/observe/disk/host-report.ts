/** Reads what a host reports about a database file and about the processes that use it. */
import { ClusterError } from "../../error.ts";
import type { DiskFacts } from "../types.ts";
import { baseName, folderOf } from "../../site/profile.ts";
import { isOpenAdmission, parseReceipt } from "./admission.ts";
import { parseGuardVerdict } from "./guard-verdict.ts";
import { parseIdentityRecords } from "./identity-records.ts";
import { parseSpace, usableBytes } from "./usable-space.ts";

/** A file as stat(1) describes it. */
export type FileStat = {
  /** `DEVICE:INODE` */
  readonly id: string;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Changes with every write. */
  readonly stamp: string;
};

export type HostReport = {
  readonly stat: FileStat | undefined;
  /** The server that has the file open. */
  readonly pid: string | undefined;
  /** The clock of the host (Unix time, ms), rounded down to a second. */
  readonly clockMs: number | undefined;
  readonly facts: Omit<DiskFacts, "file">;
};

/** An overlay is the writable layer of a container or of an immutable host, which begins empty at each start. */
const VOLATILE = ["tmpfs", "ramfs", "overlayfs", "aufs"];

/** Returns the rest of each line that begins with a word. */
type Lines = (word: string) => string[];

/**
 * Reads the output of `REPORT_SCRIPT`.
 * @throws ClusterError `PROTOCOL` if it is incomplete, `INVALID_CONFIG` if the path is not that of the server's file.
 */
export function readHostReport(text: string, path: string, isPod: boolean, seesNode: boolean = false): HostReport {
  const all = text.split("\n").filter((line) => !seesNode || line !== "nested");
  const lines: Lines = (word) =>
    all.flatMap((line) => (line === word || line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  if (!text.endsWith("\nend\n") || lines("file").length > 1)
    throw new ClusterError(
      "PROTOCOL",
      `the script that examines ${path} returned incomplete output; check that sh works on the member's host`,
    );
  const stat = statOf(lines("file")[0], path);
  const [pid] = holders(lines, stat?.id);
  const server =
    pid === undefined ? withoutFile(lines, path, isPod) : ({ process: "running", isOpenFile: true } as const);
  const clockMs = /^\d+$/.test(lines("clock")[0] ?? "") ? Number(lines("clock")[0]) * 1_000 : undefined;
  const [, named, pidFile] = /^(\d+) (.+)$/.exec(lines("pid")[0] ?? "") ?? [];
  const isStale = server.process === "stopped" && pidFile !== undefined;
  const stale = isStale ? { stalePid: { path: pidFile, pid: Number(named) } } : {};
  const [copyPath, seconds] = /^.*\.backup-(\d{10})\b.*$/.exec(lines("copy")[0] ?? "") ?? [];
  const copy = copyPath === undefined ? {} : { copy: { path: copyPath, madeMs: Number(seconds) * 1_000 } };
  const identity = parseIdentityRecords(lines("site")[0], lines("accepted")[0]);
  return {
    stat,
    pid,
    clockMs,
    facts: {
      ...server,
      ...stale,
      ...copy,
      ...(identity && { identity }),
      ...guardFactsOf(lines, clockMs),
      ...spaceOf(lines),
    },
  };
}

function guardFactsOf(
  lines: Lines,
  clockMs: number = Number.NaN,
): Pick<DiskFacts, "guard" | "hasOpenAdmission" | "admittedStart"> {
  const guard = parseGuardVerdict(lines("guard"), lines("boot")[0]);
  const admittedStart = parseReceipt(lines("receipt"), Number(lines("used")[0]) * 1_000, clockMs);
  return {
    ...(guard && { guard }),
    ...(isOpenAdmission(lines("admission"), clockMs) && { hasOpenAdmission: true }),
    ...(admittedStart && { admittedStart }),
  };
}

/** The `space` lines are about the database directory, or else its nearest ancestor, and then about the root directory. */
function spaceOf(lines: Lines): Pick<DiskFacts, "freeBytes" | "isVolatile" | "volume"> {
  const [own, root] = lines("space").map((line) => /^(\S+) ([0-9a-f]+(?::\d+){4}) (.*)$/.exec(line));
  if (!own || root === undefined) return {};
  const [, id, counts = "", type = ""] = own;
  const space = parseSpace(counts);
  const volume = { type, sizeBytes: space.blocks * space.bsize, isRoot: id === root?.[1] };
  // Only a directory that exists has free space.
  if (lines("ancestor").length > 0) return { volume };
  // A server recreates its file at each compaction, so the owner of the file is the server's user.
  const serverUid = lines("file")[0]?.split(" ").at(-1) ?? lines("owner")[0];
  return { freeBytes: usableBytes(space, serverUid === "0"), isVolatile: VOLATILE.includes(type), volume };
}

/** Reads a stamp. @throws ClusterError `INVALID_CONFIG` if it is not that of a regular file. */
function statOf(stamp: string | undefined, path: string): FileStat | undefined {
  if (stamp === undefined) return undefined;
  const [, id, size, seconds] = /^(\d+:\d+) 8[0-9a-f]{3} (\d+) (-?\d+) /.exec(stamp) ?? [];
  if (id === undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `${path} is not a regular file; check the path and the "file" setting in the site file`,
    );
  return { id, sizeBytes: Number(size), modifiedMs: Number(seconds) * 1_000, stamp };
}

function pidsOf(lines: readonly string[]): string[] {
  return lines.flatMap((line) => /\/proc\/(\d+)/.exec(line)?.[1] ?? []);
}

function holders(lines: Lines, id: string | undefined): string[] {
  return pidsOf(lines("open").filter((line) => line.startsWith(`${id} `)));
}

/** No server has the file open. A server keeps its lock file open as long as its database, even if both were deleted. */
function withoutFile(lines: Lines, path: string, isPod: boolean): Pick<DiskFacts, "process" | "isOpenFile"> {
  const [real = path] = lines("real");
  const [lock] = lines("lock");
  const controlled = lines("controlled");
  const named = pidsOf([...lines("named"), ...lines("relative").filter((line) => controlled.includes(line))]);
  const contained = pidsOf(lines("contained"));
  const links = lines("link");
  const isAmong = (pids: readonly string[], link: string): boolean => pidsOf([link]).some((pid) => pids.includes(pid));
  const isOwn = (link: string): boolean =>
    isAmong(named, link) ||
    link.includes(` -> ${folderOf(real)}/.${baseName(real)}.~lock~`) ||
    // A container has the folder under another path.
    (isAmong(contained, link) && link.endsWith(" (deleted)"));
  if (holders(lines, lock).length > 0 || links.some(isOwn)) return { process: "running", isOpenFile: false };
  if (named.length > 0 || (lock !== undefined && lines("held").some((line) => line.includes(` ${lockName(lock)} `))))
    return { process: "running" };
  if (controlled.length > 0)
    throw new ClusterError(
      "INVALID_CONFIG",
      `the running server is not using ${path}; set "file" in the site file to the server's database file`,
    );
  const isShared = lines("nested").length > 0 && (isPod || lines("mount").some((mount) => isBindMountOf(mount, real)));
  const isUnknown = isShared || lines("hidden").length > 0 || links.some((link) => isAmong(contained, link));
  return { process: isUnknown ? "unknown" : "stopped" };
}

/** Converts `DEVICE:INODE` to `MAJOR:MINOR:INODE` of proc_locks(5); see makedev(3). */
function lockName(id: string): string {
  const [device, inode] = id.split(":");
  const number = Number(device);
  const parts = [(number >>> 8) & 0xfff, (number & 0xff) | ((number >>> 12) & 0xfff00)];
  return [...parts.map((part) => part.toString(16).padStart(2, "0")), inode].join(":");
}

/** A folder that a container got from its host can be in use by a server that the container does not see. */
function isBindMountOf(mount: string, path: string): boolean {
  const [, , , root, point = ""] = mount.split(" ");
  return root !== "/" && `${path}/`.startsWith(`${point.replaceAll("\\040", " ")}/`);
}
