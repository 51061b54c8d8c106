/** `ovn-backup`, in terms of `ovnha backup`, `file`, `restore` and `replace`. */
import { statSync } from "node:fs";
import {
  becomes,
  byValue,
  type Call,
  consumed,
  fixed,
  type Flags,
  format,
  gone,
  inSiteFile,
  JSON_FLAG,
  type OldProgram,
  operands,
  option,
  refuse,
  remotes,
  renamed,
  TLS,
  unchanged,
} from "./rules.ts";

const SERVERS: Flags = { ...TLS, "--no-verify-host": inSiteFile("tls.verifyHost") };
const ENGINE: Flags = { "--engine <engine>": fixed("auto") };
const MAX_BYTES: Flags = { "--max-bytes <size>": fixed("16G") };
const CHECKS: Flags = {
  "--no-record": gone("leave it out, or check a copy of the backup, because ovnha always records the result"),
  "--scratch <directory>": gone("set the TMPDIR environment variable instead"),
};
const ALWAYS_VERIFIES = gone("leave it out, because ovnha always verifies");

function take(call: Call, to: readonly string[]): string[] {
  const { nb, sb } = remotes(call);
  const [nbFile, sbFile] = [call.last("--nb-file"), call.last("--sb-file")];
  const files = [nbFile, sbFile].filter((file) => file !== undefined);
  if (!call.has("--into")) refuse("take without --into", "specify the backup directory with --into");
  // Without addresses, ovnha would read the servers of a site file in place of the files.
  if (nb === undefined && sb === undefined)
    refuse(
      "take without addresses",
      'give --nb or --sb, or run "ovnha backup take --file FILES", which first tries the servers in the site file',
    );
  return [...to, ...option("--nb", nb), ...option("--sb", sb), ...files.flatMap((file) => option("--file", file))];
}

/** The new rules of a rotation, by the old flags. */
const KEEP: Readonly<Record<string, string>> = {
  "--keep-last": "last",
  "--keep-hourly": "hourly",
  "--keep-daily": "daily",
  "--keep-weekly": "weekly",
  "--keep-monthly": "monthly",
  "--keep-yearly": "yearly",
  "--keep-within": "within",
  "--max-size": "size",
};

function rotate(call: Call, to: readonly string[]): string[] {
  const rules = Object.entries(KEEP).flatMap(([flag, rule]) => {
    const value = call.last(flag);
    if (value !== undefined && !/^[\w. ]+$/.test(value)) refuse(`${flag} ${value}`, "give one number, time or size");
    // The old flag took a number alone as bytes.
    if (rule === "size" && /^\d+$/.test(value ?? "")) return [`size=${value}B`];
    return value === undefined ? [] : [`${rule}=${value}`];
  });
  return [...to, ...call.operands, ...option("--keep", rules.join(",") || undefined), consent(call)];
}

/** The old commands never asked: they acted with `--execute`, and only printed without it. */
function consent({ has }: Call): string {
  return has("--execute") ? "--yes" : "--dry-run";
}

function restore(call: Call, to: readonly string[]): string[] {
  const [way, ...others] = ["--cluster", "--resume", "--undo", "--status"].filter(call.has);
  if (way === undefined || others.length > 0)
    refuse("this combination of restore options", "give exactly one of --cluster, --resume, --undo and --status");
  if (way !== "--cluster") {
    const acts = way !== "--status" && call.has("--execute");
    return [...to, ...option(acts ? way : "--status", call.last(way)), ...(acts ? ["--yes"] : [])];
  }
  const [member, sources] = [call.last("--member"), call.all("--source")];
  // ovnha would choose the newest backups of the site, or of a folder. The old command restored only named files.
  if ((member === undefined) === (sources.length === 0))
    refuse("this combination of restore options", "give either --source or --member");
  const folder = sources.find((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  if (folder !== undefined) refuse(`--source ${folder}`, 'specify files, or pass the directory to "ovnha restore"');
  if (member === undefined && call.has("--db"))
    refuse("--db without --member", "use --source with only the files to restore");
  const databases = call.all("--db").flatMap((name) => option("--db", name));
  const command =
    member === undefined ? [...to, ...operands(sources)] : ["replace", ...operands([member]), ...databases];
  return [...command, ...option("--site", call.last(way)), consent(call)];
}

function checkDirs({ all, last }: Call, to: readonly string[]): string[] {
  const databases = all("--db").flatMap((name) => option("--db", name));
  return [...to, ...databases, ...option("--profile", last("--profile") ?? "debian")];
}

const ELSEWHERE = gone('describe the member in a site file, and run "ovnha backup check-dirs MEMBER --site FILE"');

/** @deprecated Use `ovnha backup`, `ovnha file` and `ovnha restore`. */
export const OVN_BACKUP: OldProgram = {
  to: "backup",
  exits: { 64: 2, "64 no-backup": 3 },
  commands: {
    take: {
      to: "backup take",
      begin: take,
      flags: {
        ...SERVERS,
        ...ENGINE,
        ...MAX_BYTES,
        ...unchanged("--into <directory>", "--json"),
        "--nb <remotes>": consumed,
        "--sb <remotes>": consumed,
        "--nb-file <path>": consumed,
        "--sb-file <path>": consumed,
        "--db <name=remotes>": inSiteFile('the "databases" key of each member'),
        "--file <name=path>": gone('run "ovnha backup take --file PATH"'),
        "--gzip [level]": becomes("--gzip"),
        "--prefer <role>": fixed("follower"),
        "--accept <what>": byValue({ current: [], any: ["--accept", "disconnected"] }, "give current or any"),
        "--uncommitted": becomes("--accept", "uncommitted"),
        "--no-verify": ALWAYS_VERIFIES,
        "--connect-timeout <s>": fixed("5"),
        "--silence-timeout <s>": fixed("120"),
        "--catch-up-timeout <s>": fixed("5"),
      },
    },
    verify: {
      to: "backup verify",
      operands: "<backup...>",
      flags: {
        ...SERVERS,
        ...CHECKS,
        ...MAX_BYTES,
        ...JSON_FLAG,
        "--live <remotes>": gone('run "ovnha backup verify --live --site FILE"'),
      },
    },
    list: { to: "backup list", operands: "<directory>", flags: JSON_FLAG },
    rotate: {
      to: "backup rotate",
      operands: "<directory>",
      begin: rotate,
      flags: {
        ...Object.fromEntries(Object.keys(KEEP).map((flag) => [`${flag} <value>`, consumed])),
        ...JSON_FLAG,
        "--allow-unverified": becomes("--accept", "unverified"),
        "--execute": consumed,
      },
    },
    rehearse: {
      to: "backup rehearse",
      operands: "<backup...>",
      exits: () => ({ "3 only-verified": 0 }),
      flags: {
        ...CHECKS,
        ...ENGINE,
        ...JSON_FLAG,
        "--as <kind>": gone(
          "leave it out, because ovnha tests a backup as its original kind (clustered or standalone)",
        ),
        "--server <program>": byValue({ "ovsdb-server": [] }, "put the directory of that binary first in PATH"),
        "--start-timeout <s>": fixed("600"),
      },
    },
    restore: {
      to: "restore",
      begin: restore,
      exits: () => ({ "3 stopped": 4, "3 unfinished": 0 }),
      flags: {
        ...unchanged("--work <directory>", "--json"),
        "--db <database...>": consumed,
        "--cluster <file>": consumed,
        "--source <file...>": consumed,
        "--member <name>": consumed,
        "--resume <directory>": consumed,
        "--undo <directory>": consumed,
        "--status <directory>": consumed,
        "--execute": consumed,
        "--brief": consumed,
        "--accept <code...>": renamed("--accept"),
        "--no-uncommitted": becomes("--committed-only"),
        "--rebuild-southbound": becomes("--rebuild-sb"),
        "--format <format>": format(),
        "--max-age <span>": byValue({ "24h": [], "1d": [] }, "to restore an older backup, give --accept SOURCE_OLD"),
        "--election-timer <ms>": inSiteFile("expected.electionTimerMs"),
        "--connect-timeout <span>": fixed("180s"),
        "--no-copies": gone("leave it out, because ovnha always keeps the old files"),
        "--no-freeze": inSiteFile("layout.freeze and layout.thaw to empty lists"),
        "--no-verify": ALWAYS_VERIFIES,
      },
    },
    inspect: { to: "file inspect", operands: "<file...>", flags: JSON_FLAG },
    rank: { to: "file rank", operands: "<file...>", flags: JSON_FLAG },
    history: { to: "file history", operands: "<file> <table> <uuid>", flags: JSON_FLAG },
    "check-dirs": {
      to: "backup check-dirs",
      begin: checkDirs,
      exits: ({ has }) => ({ "0 warned": has("--strict") ? 1 : 0 }),
      flags: {
        ...unchanged("--identity <file>", "--remember", "--moved <from=to>", "--json"),
        "--profile <layout>": consumed,
        "--db <database...>": consumed,
        "--strict": consumed,
        // A refusal would keep the servers off, and the flag only shortened the text.
        "--quiet": consumed,
        "--replace": becomes("--accept", "new-identity"),
        "--ssh <user@host>": ELSEWHERE,
        "--pod <namespace/pod>": ELSEWHERE,
      },
    },
  },
};
