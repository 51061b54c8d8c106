/** The part of a survey that is about the hosts: folders, tools, ovn-northd, and what earlier plans have left. Asks all members at the same time, and changes nothing. */
import { podStartObstacle, readStartObstacle } from "./start-obstacle.ts";
import { randomBytes, randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { type Host, IDENTITY_PATH } from "@ovnha/backup/internal";
import { BackupError } from "@ovnha/backup";
import { PlanError } from "../../plan/error.ts";
import type { Observation } from "@ovnha/cluster/core";
import { baseName, type DatabaseKey, folderOf, HERE, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { guardedFile } from "../guard.ts";
import { readGuard } from "./guard.ts";
import { type Places, placesOf, type Runners } from "./places.ts";
import { isNear } from "./servers.ts";
import { serverRef } from "../../plan/server.ts";
import {
  hostFacts,
  type MemberDatabaseFacts,
  type MemberFacts,
  type RestoreFacts,
  type SourceFacts,
  uuidsFor,
} from "../facts.ts";
import { asideFolder } from "../../plan/places.ts";
import { mergeRecords, type PlanRecord } from "../../plan/record.ts";
import { removedAddresses } from "../../plan/rejoin-record.ts";
import { type FolderReport, MACHINE_SCRIPT, parseMachine } from "../machine.ts";
import { readMember } from "./member.ts";
import { readNorthd } from "./northd.ts";
import { recordsIn } from "./records.ts";
import { rowReferences } from "./rows.ts";
import { withKeptSettings } from "./server-settings.ts";

/** What the script of host-script.ts and the checks use. */
const TOOLS = "cat chmod chgrp chown dd id ln mkdir mv readlink rm sha256sum stat sync".split(" ");
const MISSING = 'for tool; do command -v "$tool" >/dev/null || echo "$tool"; done';

export interface SurveyOptions {
  /** What is restored, as `readSource` returns it. To replace one member: none. */
  readonly sources?: readonly SourceFacts[] | undefined;
  /** Default: those of the sources. */
  readonly databases?: readonly DatabaseKey[] | undefined;
  /** For the journal and the files that are made, on this machine. Default: `ovnha-ID` in the current folder. */
  readonly workFolder?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Asks no server, because the caller observes them. A frozen server then delays nothing. */
  readonly hostsOnly?: boolean | undefined;
  /** Replaces the runners of the site. */
  readonly runners?: Runners | undefined;
}

/**
 * Surveys the hosts of the members, and compares the sources of a restore with their files. A host that cannot be reached is a fact, not an error.
 * If the caller is observing the site, the facts about servers and database files come from its `observation`.
 * @throws PlanError `ABORTED`; ClusterError `INVALID_CONFIG` if a member has no runner.
 */
export async function surveyHosts(
  site: Site,
  options: SurveyOptions = {},
  observation?: Promise<Observation>,
): Promise<RestoreFacts> {
  const { sources = [], runners, signal } = options;
  const id = randomBytes(4).toString("hex");
  const workFolder = resolve(options.workFolder ?? `ovnha-${id}`);
  const databases = options.databases ?? sources.map(({ database }) => database);
  const places = placesOf(site, runners, signal);
  const hosts = new Map(site.members.map(({ name }) => [name, places.host(name)]));
  const read: Reader = async (member, key) =>
    options.hostsOnly === true ? {} : readMember(places, member, key, await observation);
  const answers = await Promise.all(site.members.map((member) => askMember(site, member, places, read)));
  const members = answers.map(({ facts }) => facts);
  const records = mergeRecords(answers.flatMap((answer) => answer.records));
  const reachable = members.filter((member) => member.reachable).map(({ name }) => name);
  const serversOf = ({ database }: SourceFacts) =>
    site.members.map((member) => ({
      member,
      connected: hostFacts({ members }, member.name, database)?.server?.connected,
    }));
  const [references, northd, compared] = await Promise.all([
    rowReferences(site, members, sources, hosts, signal),
    readNorthd(places, reachable).catch(() => ({})),
    Promise.all(sources.map((source) => withKeptSettings(places, source, serversOf(source), signal))),
  ]);
  if (signal?.aborted === true)
    throw new PlanError("ABORTED", "interrupted while inspecting the hosts", { cause: signal.reason });
  const { freeBytes, disk } = await diskOf(places.host(HERE), workFolder);
  const uuids = Array.from({ length: uuidsFor(site) }, () => randomUUID());
  const found = { members, sources: compared, references, records, northd, workFreeBytes: freeBytes, workDisk: disk };
  return { id, atMs: Date.now(), uuids, workFolder, machine: hostname(), databases, ...found };
}

/** Of the nearest folder that exists. */
async function diskOf(host: Host, folder: string): Promise<{ freeBytes: number; disk: string | undefined }> {
  for (let at = resolve(folder); ; at = dirname(at)) {
    const found = await host.find(at);
    // Of several runners on this machine, all have the same name.
    if (found !== undefined)
      return { freeBytes: await host.freeBytes(at), disk: `${host.runner.name} ${found.device}` };
    if (at === dirname(at)) return { freeBytes: 0, disk: undefined };
  }
}

type Reader = (member: SiteMember, key: DatabaseKey) => Promise<Partial<MemberDatabaseFacts>>;

async function askMember(
  site: Site,
  member: SiteMember,
  places: Places,
  read: Reader,
): Promise<{ readonly facts: MemberFacts; readonly records: readonly PlanRecord[] }> {
  const host = places.host(member.name);
  const { name, serves } = member;
  const where = host.runner.name;
  const unreachable = (reason: string) => ({ facts: { name, where, reachable: false, reason } as const, records: [] });
  try {
    const { exitCode, stdout, stderr } = await host.run(["sh", "-c", MISSING, "ovnha", ...TOOLS]);
    if (exitCode !== 0) return unreachable(stderr.trim() || `exit code ${exitCode}`);
    const files = serves.map((key) => member.databases[key].file);
    const [clients, report] = await Promise.all([
      missingClients(member, serves, places.tools(name)).catch(() => []),
      host.run(["sh", "-c", MACHINE_SCRIPT, "ovnha", ...files]),
    ]);
    const missingTools = [...stdout.split("\n").filter((tool) => tool !== ""), ...clients];
    const { ipAddresses, folders } = parseMachine(report.stdout);
    const withRecords = new Set(files.filter((file) => folders.get(file)?.hasRecords === true).map(folderOf));
    const identityPath = site.identity ?? IDENTITY_PATH;
    const isKnown = missingTools.length === 0;
    const ask = async (key: DatabaseKey): Promise<[DatabaseKey, MemberDatabaseFacts]> => {
      const { file } = member.databases[key];
      const [onHost, state] = await Promise.all([askDatabase(member, key, places), read(member, key)]);
      return [key, { ...onHost, ...state, ...folderFacts(file, folders.get(file)) }];
    };
    const [found, identity, records] = await Promise.all([
      Promise.all((isKnown ? serves : []).map(ask)),
      isKnown ? host.find(identityPath).catch(() => undefined) : undefined,
      Promise.all([...withRecords].map((folder) => recordsIn(host, folder))),
    ]);
    const saved = identity === undefined ? undefined : await readGuard(host, identityPath).catch(() => undefined);
    const withAddresses = found.map(([key, facts]) => [
      key,
      {
        ...facts,
        address: member.addresses[key],
        removedAddresses: removedAddresses(records.flat(), site, key),
        guarded: guardedFile(saved, site, member, key),
      },
    ]);
    const facts: MemberFacts = {
      name,
      where,
      reachable: true,
      missingTools,
      ipAddresses,
      databases: Object.fromEntries(withAddresses),
      ...(identity === undefined ? {} : { identity: identityPath }),
    };
    return { facts, records: records.flat() };
  } catch (error) {
    return unreachable((error as Error).message);
  }
}

function folderFacts(file: string, report: FolderReport | undefined): Partial<MemberDatabaseFacts> {
  if (report === undefined) return {};
  const aside = report.aside.map(({ folder, ...found }) => ({
    ...found,
    path: `${asideFolder(folder, file)}/${found.state}/${baseName(file)}`,
  }));
  return { place: report.place, firstUsedMs: report.firstUsedMs, aside };
}

/** env(1) reports a program that does not exist with the exit code 127. A pod that does not run has no tools to miss. */
async function missingClients(member: SiteMember, databases: readonly DatabaseKey[], tools: Host): Promise<string[]> {
  const asked = databases.filter((key) => {
    const server = serverRef(member, key);
    return !server.remotes.some((remote) => isNear(remote, server, tools));
  });
  const commands = new Map(
    asked.map((key) => {
      const command = [...member.databases[key].toolPrefix, "ovsdb-client"];
      return [command.join(" "), command];
    }),
  );
  const codes = await Promise.all([...commands.values()].map((command) => tools.run([...command, "--version"])));
  return [...commands.keys()].filter((_, index) => codes[index]?.exitCode === 127);
}

async function askDatabase(member: SiteMember, key: DatabaseKey, places: Places): Promise<MemberDatabaseFacts> {
  const layout = member.databases[key];
  const folder = folderOf(layout.file);
  const host = places.host(member.name);
  const [file, folderFound, installed, tool, startObstacle] = await Promise.all([
    host.find(layout.file),
    host.find(folder),
    schemaVersion(host, layout.schema).catch(() => undefined),
    // ovsdb-server itself is not on the PATH of every user.
    host.run([...layout.toolPrefix, "ovsdb-tool", "--version"]).catch(() => undefined),
    places.site.profile.commandsAt === "member"
      ? readStartObstacle(host, layout).catch(() => undefined)
      : podStartObstacle(places.site, member),
  ]);
  const isFolder = folderFound?.isFolder === true;
  return {
    file:
      file === undefined
        ? undefined
        : { sizeBytes: file.sizeBytes, modifiedMs: file.modifiedMs, mode: file.mode, owner: file.owner },
    fileSid: undefined,
    ...(startObstacle && { startObstacle }),
    ...(isFolder ? await askFolder(host, folder, layout.file) : { lock: "free", folder: "missing" }),
    freeBytes: isFolder ? await host.freeBytes(folder) : undefined,
    disk: isFolder ? `${host.runner.name} ${folderFound.device}` : undefined,
    server: undefined,
    configured: [],
    schemaVersion: installed,
    ovsVersion: /\d+\.\d+\.\d+/.exec(tool?.stdout ?? "")?.[0],
  };
}

/** Whether files in the folder can be changed, with the rights that the restore will use. */
async function askFolder(
  host: Host,
  folder: string,
  file: string,
): Promise<Pick<MemberDatabaseFacts, "lock" | "folder" | "unsafe">> {
  try {
    const isWritable = await host.isWritable(folder);
    return { lock: await host.lock(file), folder: isWritable ? "writable" : "not writable" };
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    const { reason, remedy = "fix this problem, then try again" } = error;
    return { lock: "free", folder: "not writable", unsafe: { reason, remedy } };
  }
}

async function schemaVersion(host: Host, path: string): Promise<string | undefined> {
  const { exitCode, stdout } = await host.run(["cat", "--", path]);
  if (exitCode !== 0) return undefined;
  const { version } = JSON.parse(stdout) as { readonly version?: unknown };
  return typeof version === "string" ? version : undefined;
}
