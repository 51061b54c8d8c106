/** The part of a survey that is about the hosts: folders, tools, ovn-northd, and what earlier plans have left. Asks all members at the same time, and changes nothing. */
import { randomBytes, randomUUID } from "node:crypto";
import { dirname, resolve } from "node:path";
import { inspect } from "@ovnha/dbfile";
import type { Host } from "@ovnha/backup";
import { BackupError } from "@ovnha/backup/core";
import { PlanError } from "../../plan/error.ts";
import {
  baseName,
  type DatabaseKey,
  type DatabaseLayout,
  folderOf,
  HERE,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/core";
import { type Places, placesOf, type Runners } from "./places.ts";
import { askServer, configuredServers, isNear } from "./servers.ts";
import { type ConfiguredServer, type ServerFacts, serverRef } from "../../plan/server.ts";
import {
  hostFacts,
  IDENTITY_PATH,
  type MemberDatabaseFacts,
  type MemberFacts,
  type RestoreFacts,
  type SourceFacts,
  uuidsFor,
} from "../facts.ts";
import { asideFolder } from "../../plan/places.ts";
import { mergeRecords, type PlanRecord } from "../../plan/record.ts";
import { type FolderReport, MACHINE_SCRIPT, parseMachine } from "../machine.ts";
import { readCertificates } from "./certificates.ts";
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
 * @throws PlanError `ABORTED`; ClusterError `INVALID_CONFIG` if a member has no runner.
 */
export async function surveyHosts(site: Site, options: SurveyOptions = {}): Promise<RestoreFacts> {
  const { sources = [], runners, signal } = options;
  const id = randomBytes(4).toString("hex");
  const workFolder = resolve(options.workFolder ?? `ovnha-${id}`);
  const databases = options.databases ?? sources.map(({ database }) => database);
  const places = placesOf(site, runners, signal);
  const hosts = new Map(site.members.map(({ name }) => [name, places.host(name)]));
  const answers = await Promise.all(
    site.members.map((member) => askMember(site, member, places, options.hostsOnly === true)),
  );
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
  return { id, atMs: Date.now(), uuids, workFolder, databases, ...found };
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

async function askMember(
  site: Site,
  member: SiteMember,
  places: Places,
  hostsOnly: boolean,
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
      attempt(() => missingClients(member, serves, places.tools(name)), []),
      host.run(["sh", "-c", MACHINE_SCRIPT, "ovnha", ...files]),
    ]);
    const missingTools = [...stdout.split("\n").filter((tool) => tool !== ""), ...clients];
    const { ipAddresses, folders } = parseMachine(report.stdout);
    const withRecords = new Set(files.filter((file) => folders.get(file)?.hasRecords === true).map(folderOf));
    const identityPath = site.identity ?? IDENTITY_PATH;
    const isKnown = missingTools.length === 0;
    const ask = async (key: DatabaseKey): Promise<[DatabaseKey, MemberDatabaseFacts]> => {
      const { file } = member.databases[key];
      return [key, { ...(await askDatabase(member, key, places, hostsOnly)), ...folderFacts(file, folders.get(file)) }];
    };
    const [found, identity, records] = await Promise.all([
      Promise.all((isKnown ? serves : []).map(ask)),
      isKnown ? attempt(() => host.find(identityPath), undefined) : undefined,
      Promise.all([...withRecords].map((folder) => recordsIn(host, folder))),
    ]);
    const facts: MemberFacts = {
      name,
      where,
      reachable: true,
      missingTools,
      ipAddresses,
      databases: Object.fromEntries(found),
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

async function askDatabase(
  member: SiteMember,
  key: DatabaseKey,
  places: Places,
  hostsOnly: boolean,
): Promise<MemberDatabaseFacts> {
  const layout = member.databases[key];
  const folder = folderOf(layout.file);
  const ref = serverRef(member, key);
  const host = places.host(member.name);
  const tools = places.tools(member.name);
  const usesTls = places.site.members.some(({ addresses }) => addresses[key]?.startsWith("ssl:"));
  const [file, folderFound, server, installed, tool, certificates] = await Promise.all([
    host.find(layout.file),
    host.find(folder),
    hostsOnly ? undefined : attempt<ServerFacts | undefined>(() => askServer(tools, ref, places.tls), undefined),
    attempt(() => schemaVersion(host, layout.schema), undefined),
    // ovsdb-server itself is not on the PATH of every user.
    attempt(() => host.run([...layout.toolPrefix, "ovsdb-tool", "--version"]), undefined),
    usesTls && !hostsOnly ? attempt(() => readCertificates(tools, layout), undefined) : undefined,
  ]);
  const isFolder = folderFound?.isFolder === true;
  const configured =
    server?.model === "clustered"
      ? await attempt<readonly ConfiguredServer[]>(() => configuredServers(tools, ref), [])
      : [];
  return {
    file:
      file === undefined
        ? undefined
        : { sizeBytes: file.sizeBytes, modifiedMs: file.modifiedMs, mode: file.mode, owner: file.owner },
    ...(file === undefined || hostsOnly ? NO_IDS : await attempt(() => fileIds(host, layout), NO_IDS)),
    ...(isFolder ? await askFolder(host, folder, layout.file) : { lock: "free", folder: "missing" }),
    freeBytes: isFolder ? await host.freeBytes(folder) : undefined,
    disk: isFolder ? `${host.runner.name} ${folderFound.device}` : undefined,
    server,
    configured,
    certificates,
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

async function attempt<T>(work: () => Promise<T>, otherwise: T): Promise<T> {
  try {
    return await work();
  } catch {
    return otherwise;
  }
}

type FileIds = Pick<MemberDatabaseFacts, "fileSid" | "fileCid" | "fileDatabase">;
const NO_IDS: FileIds = { fileSid: undefined };

/** Asks the host's ovsdb-tool. Files of this machine are read directly. */
async function fileIds(host: Host, { file, toolFile = file, toolPrefix }: DatabaseLayout): Promise<FileIds> {
  if (host.runner.name === "local") {
    const found = await inspect(file, { signal: host.signal, unpack: false });
    if (found.format === "standalone") return { fileSid: undefined, fileDatabase: found.name };
    return { fileSid: found.serverId, fileCid: found.clusterId, fileDatabase: found.name };
  }
  const ask = async (command: string): Promise<string | undefined> => {
    const { exitCode, stdout } = await host.run([...toolPrefix, "ovsdb-tool", command, toolFile]);
    return exitCode === 0 ? stdout.trim() : undefined;
  };
  const [sid, cid, name] = await Promise.all(["db-sid", "db-cid", "db-name"].map(ask));
  const isUuid = (text: string | undefined): boolean => /^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/.test(text ?? "");
  return {
    fileSid: isUuid(sid) ? sid : undefined,
    fileCid: isUuid(cid) ? cid : undefined,
    fileDatabase: /^[A-Za-z_][A-Za-z0-9_]*$/.test(name ?? "") ? name : undefined,
  };
}

async function schemaVersion(host: Host, path: string): Promise<string | undefined> {
  const { exitCode, stdout } = await host.run(["cat", "--", path]);
  if (exitCode !== 0) return undefined;
  const { version } = JSON.parse(stdout) as { readonly version?: unknown };
  return typeof version === "string" ? version : undefined;
}
