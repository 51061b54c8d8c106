/** What the single executable, which contains Node.js, needs from a host. */
import { folderOf } from "@ovnha/cluster/core";
import { formatBytes } from "@ovnha/ovsdb/internal";
import { compareVersions } from "../planners/findings.ts";
import { PROGRAM } from "./units.ts";

/** `architecture` is in the words of `uname -m`, and undefined for one that has no release. */
export type Binary = { readonly architecture: string | undefined; readonly bytes: number };

export type HostSystem = {
  readonly architecture: string | undefined;
  /** Undefined for another C library, such as musl. */
  readonly glibc: string | undefined;
  readonly hasCppLibrary: boolean;
  /** These two describe the file system that gets the program. */
  readonly freeBytes: number | undefined;
  readonly mountOptions: readonly string[];
};

/** The official builds of Node.js 20 to 24 need this version. */
const GLIBC_MIN = "2.28";
/** The offset of `e_machine` in an ELF header, and its values; see elf(5). */
const MACHINE_OFFSET = 18;
const ARCHITECTURES: Readonly<Record<number, string>> = { 62: "x86_64", 183: "aarch64" };
export const HEADER_BYTES: number = MACHINE_OFFSET + 2;

/** Describes a program from its first bytes and its size. Returns undefined for a script. */
export function parseBinary(header: Uint8Array, bytes: number): Binary | undefined {
  if (String.fromCharCode(...header.subarray(0, 4)) !== "\x7fELF") return undefined;
  return { architecture: ARCHITECTURES[header[MACHINE_OFFSET] ?? 0], bytes };
}

/** Returns why the executable cannot be installed or run on a host, with the remedy. */
export function binaryObstacle(binary: Binary, system: HostSystem): string | undefined {
  const { architecture, glibc, hasCppLibrary, freeBytes = Infinity, mountOptions } = system;
  const directory = folderOf(PROGRAM);
  const useNpm =
    "Install a Node.js that is built for each host's system, and run `ovnha protect` from the npm package.";
  if (architecture !== (binary.architecture ?? architecture))
    return `this ovnha executable is for ${binary.architecture}, but the host is ${architecture}. ${useNpm}`;
  if (glibc === undefined || compareVersions(glibc, GLIBC_MIN) < 0)
    return `the ovnha executable needs glibc ${GLIBC_MIN} or newer, but the host has ${glibc ?? "no glibc"}. ${useNpm}`;
  if (!hasCppLibrary) return "the ovnha executable needs libstdc++.so.6. Install the package libstdc++6 or libstdc++.";
  const option = mountOptions.find((each) => each === "noexec" || each === "ro");
  if (option !== undefined)
    return `${directory} is on a file system that is mounted with "${option}". Mount it without that option.`;
  if (freeBytes < binary.bytes)
    return `the ovnha executable needs ${formatBytes(binary.bytes)} in ${directory}, which has ${formatBytes(freeBytes, Math.floor)} free. Free up space there.`;
  return undefined;
}
