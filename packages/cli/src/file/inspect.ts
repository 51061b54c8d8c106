/** `ovnha file inspect`: ids, members, log, commit index and damage of database files. */
import { readStreamState, syncedDamage } from "@ovnha/backup/internal";
import { inspect, type Inspection } from "@ovnha/dbfile";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { count, print, size } from "../terminal/text.ts";
import { databaseFiles } from "./paths.ts";
import { dateText } from "./text.ts";
import { onFile } from "../backup/on-file.ts";

const HELP = `
Checks every record of the file. This is safe while the server is running.`;

const ADVICE = `
Do not delete a damaged or refused file. If it is a backup, use another backup. If it is a member's database file, check that member's cluster with \`ovnha doctor\`.
`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<files...>", "database files, backups, directories or archives")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (paths: readonly string[], { json }: { readonly json?: boolean }) => {
      const files: Inspection[] = [];
      for (const { path } of await databaseFiles(paths, terminal))
        files.push(await onFile(path, () => inspectFile(path, terminal.signal)));
      const bad = files.filter(({ damage, refusal }) => damage !== undefined || refusal !== undefined).length;
      end(bad === 0 ? EXIT.good : EXIT.warning);
      if (json === true) return printJson(terminal, { files });
      const all = count(files.length, "file");
      print(terminal, bad === 0 ? `No problems found in ${all}.\n\n` : `Found problems in ${bad} of ${all}.\n\n`);
      print(terminal, files.map(inspectionText).join("\n"));
      if (bad > 0) print(terminal, ADVICE);
    });
}

/** The state file of a continuous backup reveals a cut between two records, and excuses an incomplete, unsynced tail. */
async function inspectFile(path: string, signal: AbortSignal): Promise<Inspection> {
  const stream = await readStreamState(path);
  const file = await inspect(path, { signal });
  if (stream === undefined) return file;
  const message = syncedDamage(file, stream);
  if (message === undefined) return { ...file, damage: undefined };
  return {
    ...file,
    damage: { kind: "length", offset: file.sizeBytes, lostBytes: 0, ...file.damage, isTorn: false, message },
  };
}

function inspectionText(file: Inspection): string {
  const lines: [string, string][] = [
    ["file", file.path],
    ["database", file.name],
    ["format", file.packing === undefined ? file.format : `${file.format}, packed with ${file.packing.join(", ")}`],
    ["size", `${size(file.sizeBytes)}, ${count(file.records, "record")}`],
  ];
  if (file.format !== "joining")
    lines.push(["schema", `${file.schemaVersion ?? "no version"}, cksum ${file.schemaCksum ?? "none"}`]);
  if (file.format === "standalone") {
    const dates = `${dateText(file.firstDateMs)} to ${dateText(file.lastDateMs)}`;
    lines.push(["transactions", `${file.transactions}, from ${dates}`]);
  } else
    lines.push(
      ["cluster ID", file.clusterId ?? "not known yet"],
      ["server ID", file.serverId],
      ["address", file.localAddress],
    );
  if (file.format === "joining") lines.push(["joining via", file.remoteAddresses.join(", ")]);
  if (file.format === "clustered") lines.push(...clusterLines(file));
  if (file.damage !== undefined) lines.push(["DAMAGED", file.damage.message]);
  if (file.refusalCode === "unloadable") lines.push(["UNLOADABLE", file.refusal ?? ""]);
  else if (file.refusal !== undefined) lines.push(["REFUSED", `ovsdb-server will not open this file: ${file.refusal}`]);
  return lines.map(([name, text]) => `${name.padEnd(15)}${text}\n`).join("");
}

function clusterLines(file: Extract<Inspection, { readonly format: "clustered" }>): [string, string][] {
  const members = Object.entries(file.members).map(([sid, address]) => `${sid.slice(0, 4)} ${address}`);
  const vote = file.vote === undefined ? "" : `, voted for ${file.vote.slice(0, 4)}`;
  const { snapshot } = file;
  const log = `entries ${file.logStart} to ${file.logEnd - 1}, committed up to ${file.commitIndex}`;
  const lines: [string, string][] = [
    ["members", members.join(", ")],
    ["term", `${file.term}${vote}`],
    ["log", file.uncommitted === 0 ? log : `${log}, ${file.uncommitted} possibly uncommitted`],
    ["snapshot", `entry ${snapshot.index}, ${size(snapshot.bytes)}, ${dateText(snapshot.dateMs)}`],
    ["last change", dateText(file.lastDateMs)],
  ];
  if (file.left) lines.push(["note", "this server has left its cluster, and cannot rejoin with this file"]);
  return lines;
}
