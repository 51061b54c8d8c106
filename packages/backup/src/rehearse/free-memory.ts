/** Finds how much memory a new process can use on Linux: proc(5), and the kernel's documents on control groups v1 and v2. */

export type FreeMemory = {
  /** Includes the caches of files and of their names, which the kernel gives up when memory is needed. Swap does not count. */
  readonly freeBytes: number;
  /** What a rehearsal leaves to other processes: a tenth of the limit, but at most half of the free memory. */
  readonly reserveBytes: number;
  /** `this host`, or the control group with the limit. */
  readonly place: string;
};

/** Returns the text of a file, or undefined. */
export type ReadText = (path: string) => string | undefined;

const VERSIONS = [
  { line: /^0::(.*)$/m, root: "/sys/fs/cgroup", limits: ["max", "high"], used: "current", prefix: "" },
  {
    line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m,
    root: "/sys/fs/cgroup/memory",
    limits: ["limit_in_bytes"],
    used: "usage_in_bytes",
    prefix: "total_",
  },
];

/** Returns the free memory of the host, and of each control group above this process that has a limit. Empty without /proc. */
export function freeMemory(read: ReadText): FreeMemory[] {
  const info = read("/proc/meminfo");
  const [totalBytes, freeBytes] = [1024 * numberIn(info, "MemTotal:"), 1024 * numberIn(info, "MemAvailable:")];
  const found = Number.isNaN(totalBytes + freeBytes) ? [] : [withReserve("this host", totalBytes, freeBytes)];
  const groups = read("/proc/self/cgroup") ?? "";
  for (const { line, root, limits, used, prefix } of VERSIONS) {
    const names = line.exec(groups)?.[1]?.split("/").filter(Boolean);
    // In a container, the folder of its group is the root, whatever path the process has.
    for (let depth = names?.length ?? -1; depth >= 0; depth--) {
      const folder = [root, ...(names ?? []).slice(0, depth)].join("/");
      const number = (name: string): number => Number.parseInt(read(`${folder}/memory.${name}`) ?? "", 10);
      const limitBytes = Math.min(...limits.map(number).filter((bytes) => !Number.isNaN(bytes)));
      // Version 1 writes "no limit" as a number near 2^63.
      if (limitBytes > Number.MAX_SAFE_INTEGER) continue;
      const stat = read(`${folder}/memory.stat`);
      const cacheBytes = numberIn(stat, `${prefix}active_file`) + numberIn(stat, `${prefix}inactive_file`) || 0;
      // Version 1 does not say which part of the kernel's memory is a cache. Where that memory is large, nearly all of it is.
      const namesBytes = numberIn(stat, "slab_reclaimable") || number("kmem.usage_in_bytes") || 0;
      const left = Math.max(0, limitBytes - (number(used) || 0) + cacheBytes + namesBytes);
      found.push(withReserve(`the cgroup ${folder}`, limitBytes, left));
    }
  }
  return found;
}

function withReserve(place: string, limitBytes: number, freeBytes: number): FreeMemory {
  return { place, freeBytes, reserveBytes: Math.min(limitBytes / 10, freeBytes / 2) };
}

function numberIn(text: string | undefined, name: string): number {
  return Number(new RegExp(`^${name} +(\\d+)`, "m").exec(text ?? "")?.[1]);
}
