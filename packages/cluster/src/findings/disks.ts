/** What a member's host shows: a file that is gone, or a disk that is full. The server reports none of this. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { ovnha } from "../advice/advice.ts";
import { comparable } from "../address.ts";
import { diskOf } from "../observe/types.ts";
import { defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { unanswered } from "./evidence.ts";
import { inFile, sampleBeforeDisk } from "./files-of.ts";

/** With less, the next large transaction fails. */
const FREE_BYTES_MIN = 1 << 20;

export const fileNotOpen: FindingDefinition<"file-not-open"> = {
  code: "file-not-open",
  area: "storage",
  severity: "critical",
  title: "a running server's database file was deleted or replaced",
  explanation: "The server keeps working for now, but will lose acknowledged writes or its server ID when it restarts.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      { text: "Do not restart this member.", protects: "data" },
      "If its disk is no longer mounted, mount it again.",
      { text: "Run {command} to rejoin the member with a new database file.", command: ovnha("recover") },
    ],
  }),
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
      return found(`ends with entry ${file.lastIndex}, but the server had already applied entry ${before.applied}`);
    }),
};

export const fileMissing: FindingDefinition<"file-missing"> = {
  code: "file-missing",
  area: "storage",
  severity: "warning",
  title: "a stopped member has lost its data",
  explanation:
    "The member's disk was wiped or is not mounted, so its database file is missing or contains no data. Starting the member could bootstrap an empty cluster, which causes a split brain if other members still have the data.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Do not start a member that has no data.", protects: "data" },
      "If its disk is not mounted, mount it.",
      { text: "If the path in the site file is wrong, correct it.", needs: "site-file" },
      { text: "If the data is really gone, run {command}.", command: ovnha("recover") },
    ],
  }),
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
              ...about(`${path} is a new file without data, and the database file of server ${former.short} is gone`),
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
  title: "a member's disk is full or nearly full",
  explanation:
    "With less than 1 MiB free, a write can fail and leave a gap in the database file. The severity drops to warning if there is room for writes, but not for the second copy that compaction needs.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Free up space on the disk.",
      { text: "Do not delete the database file or restart the server manually.", protects: "data" },
      { text: "When there is space, run {command}.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["file"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen }): Subject[] => {
      const { freeBytes, file } = diskOf(seen) ?? {};
      const sizeBytes = file?.sizeBytes ?? 0;
      if (freeBytes === undefined || freeBytes >= Math.max(FREE_BYTES_MIN, sizeBytes)) return [];
      const text = `${seen.disk?.via} uses ${formatBytes(sizeBytes)}, and its disk has ${formatBytes(freeBytes)} free`;
      const evidence = [inFile(member, text)];
      return [{ members: [member], evidence, ...(freeBytes < FREE_BYTES_MIN ? {} : { severity: "warning" }) }];
    }),
};

export const fileUnreadable: FindingDefinition<"file-unreadable"> = {
  code: "file-unreadable",
  area: "storage",
  severity: "info",
  title: "ovnha could not read a running member's database file",
  explanation:
    "The member is running, but ovnha cannot verify that its database file is intact and would survive a restart.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Check that your user has permission to read the file.",
      { text: "Also check the member's host and file path in the site file.", needs: "site-file" },
    ],
  }),
  sources: ["observer"],
  sightings: 2,
  check: ({ view }) =>
    view.voices.flatMap(({ member, seen: { disk } }): Subject[] => {
      if (disk?.ok === false) return [{ members: [member], evidence: [unanswered(disk.error.message)] }];
      // The host does not show which file the server has open, so `file-not-open` cannot tell a wrong path from a deleted file.
      const isAbsent = disk !== undefined && disk.value.file === undefined && disk.value.isOpenFile === undefined;
      return isAbsent ? [{ members: [member], evidence: [unanswered(`${disk.via} does not exist`)] }] : [];
    }),
};
