/** What the single executable, which contains Node.js, needs from a host. */
import { folderOf } from "@ovnha/cluster/internal/core";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { compareVersions } from "../planners/findings.ts";
import type { Elf } from "./elf.ts";
import { PROGRAM } from "./units.ts";

export type Binary = Elf & { readonly bytes: number };

export type HostSystem = {
  readonly architecture: string | undefined;
  /** Undefined for another C library, such as musl. */
  readonly glibc: string | undefined;
  /** The names of the shared libraries that the dynamic linker knows. */
  readonly libraries: readonly string[];
  /** These two describe the file system that gets the program. */
  readonly freeBytes: number | undefined;
  readonly mountOptions: readonly string[];
};

/** The official builds of Node.js 26 need this version. */
const GLIBC_MIN = "2.28";
/** The packages of Debian and of RPM distributions for the libraries that a minimal host can lack. */
const PACKAGES: Readonly<Record<string, string>> = {
  "libstdc++.so.6": "libstdc++6 or libstdc++",
  "libatomic.so.1": "libatomic1 or libatomic",
  "libgcc_s.so.1": "libgcc-s1 or libgcc",
};

/** Returns why the executable cannot be installed or run on a host, with the remedy. */
export function binaryObstacle(binary: Binary, system: HostSystem): string | undefined {
  const { architecture, glibc, libraries, freeBytes = Infinity, mountOptions } = system;
  const directory = folderOf(PROGRAM);
  const useNpm =
    "Install a Node.js that is built for each host's system, and run `ovnha protect` from the npm package.";
  if (architecture !== (binary.architecture ?? architecture))
    return `this ovnha executable is for ${binary.architecture}, but the host is ${architecture}. ${useNpm}`;
  if (glibc === undefined || compareVersions(glibc, GLIBC_MIN) < 0)
    return `the ovnha executable needs glibc ${GLIBC_MIN} or newer, but the host has ${glibc ?? "no glibc"}. ${useNpm}`;
  // The dynamic linker itself is part of glibc, and is found by its path.
  const missing = binary.libraries.filter((name) => !name.startsWith("ld-") && !libraries.includes(name));
  const packages = missing.map((name) => `the package ${PACKAGES[name] ?? `that provides ${name}`}`);
  if (missing.length > 0)
    return `the ovnha executable needs ${missing.join(" and ")}. Install ${packages.join(", and ")}.`;
  const option = mountOptions.find((each) => each === "noexec" || each === "ro");
  if (option !== undefined)
    return `${directory} is on a file system that is mounted with "${option}". Mount it without that option.`;
  if (freeBytes < binary.bytes)
    return `the ovnha executable needs ${formatBytes(binary.bytes)} in ${directory}, which has ${formatBytes(freeBytes, Math.floor)} free. Free up space there.`;
  return undefined;
}
