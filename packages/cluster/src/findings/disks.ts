/** What a member's host shows: a file that is gone, or a disk that is full. The server reports none of this. */
import { comparable } from "../address.ts";
import { diskOf } from "../observe/types.ts";
import type { FindingDefinition, Subject } from "./definition.ts";
import { unanswered } from "./evidence.ts";
import { inFile, sampleBeforeDisk } from "./files-of.ts";

/** With less, the next large transaction fails. */
const FREE_BYTES_MIN = 1 << 20;

export const fileNotOpen: FindingDefinition<"file-not-open"> = {
  code: "file-not-open",
  area: "storage",
  severity: "critical",
  title: "the file of a running server was deleted or replaced",
  explanation: "The server works until it ends. After a restart, it has lost what it acknowledged, or its identity.",
  remedy: {
    kind: "repair",
    text: "Do not restart this member. If its disk is no longer mounted, mount it again. Run `ovnha recover`: it lets the member join again with a new file.",
  },
  sources: ["file"],
  sightings: 1,
  check: (context) =>
    context.view.members.flatMap(({ member, seen, serverId }): Subject[] => {
      const { file, isOpenFile } = diskOf(seen) ?? {};
      const found = (text: string): Subject[] => [
        { members: [member], evidence: [inFile(member, `${seen.disk?.via} ${text}`)] },
      ];
      if (isOpenFile === false)
        return found(file === undefined ? "does not exist" : "is not the file that the server has open");
      // A copy over the file keeps its inode. A server writes an entry before it applies it.
      const before = sampleBeforeDisk(context, seen);
      if (isOpenFile !== true || serverId === undefined || before?.serverId !== serverId) return [];
      if (file?.serverId !== serverId) return [];
      if (file.lastIndex === undefined || file.damage !== undefined || file.lastIndex >= (before.applied ?? 0))
        return [];
      return found(`ends with entry ${file.lastIndex}, but the server had applied ${before.applied}`);
    }),
};

export const fileMissing: FindingDefinition<"file-missing"> = {
  code: "file-missing",
  area: "storage",
  severity: "warning",
  title: "a stopped member has lost its data",
  explanation:
    "Its disk was wiped or is not mounted, so its file is missing or holds only a request to join. A start script can then create a second, empty cluster.",
  remedy: {
    kind: "inspect",
    text: "Do not start this member. If its disk is only not mounted, mount it; if the path in the site file is wrong, correct it. Otherwise run `ovnha recover`.",
  },
  sources: ["file"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen }) => {
      const disk = diskOf(seen);
      // Without a server or a file anywhere, the paths may be the defaults for servers that run on another machine.
      const isInUse = view.members.some((other) => other.hasAnswered || diskOf(other.seen)?.file !== undefined);
      if (disk?.process !== "stopped" || !isInUse) return [];
      const about = (text: string): Subject => ({ members: [member], evidence: [inFile(member, text)] });
      if (disk.file === undefined) return [about(`${seen.disk?.via} does not exist`)];
      // A start script has put a file without content in the place of the lost one.
      const { format, path, address = "", serverId = "" } = disk.file;
      const former = view.configured.find(
        (server) => comparable(server.address) === comparable(address) && !serverId.startsWith(server.short),
      );
      return format === "joining" && former !== undefined
        ? [
            {
              ...about(`${path} is only a request to join; the file of ${former.short} is gone`),
              servers: [former.key],
            },
          ]
        : [];
    }),
};

export const diskFull: FindingDefinition<"disk-full"> = {
  code: "disk-full",
  area: "storage",
  severity: "critical",
  title: "the disk of a member is full or nearly full",
  explanation:
    "A failed write leaves a gap in the database file. This is a warning while only the second copy for a compaction does not fit.",
  remedy: {
    kind: "repair",
    text: "A person must decide what to delete from that disk. Keep the database file, and do not restart the server by hand. When there is space, run `ovnha recover`.",
    manualAction: "always",
  },
  sources: ["file"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen }): Subject[] => {
      const { freeBytes, file } = diskOf(seen) ?? {};
      const sizeBytes = file?.sizeBytes ?? 0;
      if (freeBytes === undefined || freeBytes >= Math.max(FREE_BYTES_MIN, sizeBytes)) return [];
      const evidence = [inFile(member, `${seen.disk?.via} has ${sizeBytes} bytes; ${freeBytes} bytes are free`)];
      return [{ members: [member], evidence, ...(freeBytes < FREE_BYTES_MIN ? {} : { severity: "warning" }) }];
    }),
};

export const fileUnreadable: FindingDefinition<"file-unreadable"> = {
  code: "file-unreadable",
  area: "storage",
  severity: "info",
  title: "the file of a running member could not be read",
  explanation: "The database may be healthy. It is unknown whether this member would come back after a restart.",
  remedy: {
    kind: "inspect",
    text: "A person must decide whether this user may read the file. Check the path and the host in the site file, and the rights of this user.",
  },
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.voices.flatMap(({ member, seen: { disk } }) =>
      disk?.ok === false ? [{ members: [member], evidence: [unanswered(disk.error.message)] }] : [],
    ),
};
