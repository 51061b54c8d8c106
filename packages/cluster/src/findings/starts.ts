/** What keeps a server from starting although its database file is intact. */
import { shellWord } from "@ovnha/client/util/shell-word";
import { ovnha } from "../advice/advice.ts";
import { diskOf } from "../observe/types.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inFile } from "./files-of.ts";
import { quote } from "./logs.ts";

/** The pid is 0 or missing if the holder is in another container. */
const LOCKED = /\|lockfile\|WARN\|.{1,1024}: cannot lock file(?: because it is already locked by pid ([1-9]\d{0,9}))?/;
const KEEP_THE_LOCK = "Never delete the lock file, or two servers could write to the same database file.";

export const fileLocked: FindingDefinition<"file-locked"> = {
  code: "file-locked",
  area: "storage",
  severity: "warning",
  title: "a server cannot start because another process has locked its database file",
  explanation:
    "Usually an earlier ovsdb-server has outlived its container or service. That process may still be voting and serving clients.",
  remedy: {
    kind: "repair",
    text: `Run \`lslocks\` on the host to find the process. If it is a leftover ovsdb-server and the other members have a quorum without it, terminate that process and start the server again. ${KEEP_THE_LOCK}`,
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: (context) =>
    context.logs.flatMap(({ member, ofLastProcess }): Subject[] => {
      const seen = context.view.members.find((one) => one.member === member)?.seen;
      const refusals = ofLastProcess.filter(({ text }) => LOCKED.test(text));
      // A second start beside a server that is under control harms nothing.
      if (seen === undefined || seen.status?.ok === true || refusals.length === 0) return [];
      if (diskOf(seen)?.process === "stopped") return [];
      const subject = { members: [member], evidence: [quote(member, refusals)] };
      if (!isSpare(context, member)) return [{ ...subject, remedy: LEAVE_IT }];
      const pid = LOCKED.exec(refusals.at(-1)?.text ?? "")?.[1];
      if (pid === undefined) return [subject];
      const text = `If \`ps ${pid}\` on the member's host shows a leftover ovsdb-server, run \`kill ${pid}\` and start the server again. ${KEEP_THE_LOCK}`;
      return [{ ...subject, remedy: advice("repair", text) }];
    }),
};

const LEAVE_IT = advice(
  "repair",
  `The quorum may depend on the process that holds the lock, so leave it running until all other members are healthy. ${KEEP_THE_LOCK}`,
);

/** Whether a member can stop without taking the quorum with it. One that is already silent can. */
function isSpare({ quorum: { voters, needed } }: Context, member: string): boolean {
  if (voters.some((voter) => voter.member === member && voter.liveness === "silent")) return true;
  const others = voters.filter((voter) => voter.member !== undefined && voter.member !== member);
  return voters.length > 0 && others.filter(({ liveness }) => liveness === "live").length >= needed;
}

const FORBIDDEN = /(?:failed to open lock file: |: open failed \()(?:Permission denied|Read-only file system)/;

export const fileForbidden: FindingDefinition<"file-forbidden"> = {
  code: "file-forbidden",
  area: "storage",
  severity: "warning",
  title: "a server cannot start because it has no write access to its database file",
  explanation:
    "The file system is read-only, or the database file or its hidden lock file has the wrong owner, for example after ovsdb-tool ran as root.",
  remedy: {
    kind: "repair",
    text: "Make sure that the file system is writable, and that the server's user owns the data directory, the database file and its lock file. Then start the server.",
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: ({ logs, view }) =>
    logs.flatMap(({ member, ofLastProcess }): Subject[] => {
      const refusals = ofLastProcess.filter(({ text }) => FORBIDDEN.test(text));
      const isDown = view.members.some((one) => one.member === member && !one.hasAnswered);
      return isDown && refusals.length > 0 ? [{ members: [member], evidence: [quote(member, refusals)] }] : [];
    }),
};

export const stalePidFile: FindingDefinition<"stale-pid-file"> = {
  code: "stale-pid-file",
  area: "storage",
  severity: "warning",
  title: "a stopped server has a stale PID file",
  explanation:
    "The server did not remove its PID file, and an unrelated process now has its PID. ovn-ctl can mistake that process for the server, and report success without starting anything.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Delete the PID file, but do not kill the process that now has the PID.",
      { text: "Then run {command} to start the server.", command: ovnha("recover") },
    ],
  }),
  sources: ["file"],
  sightings: 2,
  order: "cause",
  check: ({ view }) =>
    view.members.flatMap(({ member, seen }): Subject[] => {
      const disk = diskOf(seen);
      if (disk?.process !== "stopped" || disk.stalePid === undefined) return [];
      const { path, pid } = disk.stalePid;
      const text = [
        `Run \`rm ${shellWord(path)}\` on the member's host, but do not kill process ${pid}.`,
        { text: "Then run {command} to start the server.", command: ovnha("recover") },
      ];
      const evidence = [inFile(member, `${path} points to process ${pid}, which does not have the database open`)];
      // Any other path would need quotes in a command.
      const isPlain = /^\/[\w./-]+$/.test(path);
      return [{ members: [member], evidence, ...(isPlain ? { remedy: advice("repair", text) } : {}) }];
    }),
};
