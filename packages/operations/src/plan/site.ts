/** What a site says about one member's server of one database, as steps need it. */
import {
  type Command,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  folderOf,
  HERE,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { StepEffect } from "./effect.ts";
import type { Action, RunAction } from "./step.ts";

export interface Paths {
  readonly file: string;
  readonly control: string;
  readonly logFile: string;
  /** Where clients reach the server. */
  readonly remote: string;
  readonly toolPrefix: readonly string[];
}

/** `nb` or `sb`, or undefined for a database that is neither. */
export function keyOfDatabase(database: string): DatabaseKey | undefined {
  return DATABASE_KEYS.find((key) => DATABASE_NAMES[key] === database);
}

export function memberOf(site: Site, name: string): SiteMember | undefined {
  return site.members.find((member) => member.name === name);
}

/** The paths of a member's server. For a member that the site does not have, those of the layout profile. */
export function pathsOf(site: Site, name: string, database: string): Paths {
  const member = memberOf(site, name);
  const key = keyOfDatabase(database);
  const layout = (member ?? site.profile).databases[key ?? "nb"];
  const { toolPrefix } = layout;
  if (key !== undefined)
    return {
      file: layout.file,
      control: layout.controlSocket,
      logFile: layout.logFile,
      remote: member?.remotes[key] ?? `unix:${layout.clientSocket}`,
      toolPrefix,
    };
  const other = member?.others[database] ?? {};
  return {
    file: other.file ?? `${folderOf(layout.file)}/${database}.db`,
    control: other.controlSocket ?? `${folderOf(layout.controlSocket)}/${database}.ctl`,
    logFile: other.logFile ?? `${folderOf(layout.logFile)}/ovsdb-server-${database}.log`,
    remote: other.remote ?? `unix:${folderOf(layout.clientSocket)}/${database}.sock`,
    toolPrefix,
  };
}

/** How long one command may take, in ms. */
const COMMAND_MS = 60_000;
/** How long a service manager may take for one command, in ms. */
const SERVICE_MS = 240_000;

/** A command that no signal interrupts. */
export function runAt(at: string, words: readonly string[], more: Partial<RunAction> = {}): RunAction {
  const [program = "", ...args] = words;
  return { kind: "run", at, command: [program, ...args], timeoutMs: COMMAND_MS, uncut: true, ...more };
}

/** `ovs-appctl` at a member's control socket. */
export function appctl(site: Site, member: string, database: string, ...words: readonly string[]): RunAction {
  const { control, toolPrefix } = pathsOf(site, member, database);
  return runAt(member, [...toolPrefix, "ovs-appctl", "-t", control, ...words], { tools: true });
}

/** Whether a member's files are reached only through its database pod, so that nothing can be done with them once that is stopped. */
export function isInDatabasePod({ host }: SiteMember): boolean {
  return host.kind === "pod" && host.filePod === undefined;
}

/** What to do if the files of a member cannot be exchanged from here. */
export function noFilesRemedy({ name, pods, caution }: Site["profile"]): Sentences {
  if (pods?.onlyRestarts === true)
    return (
      'follow the manual procedure under "Platforms" in the documentation. ' +
      `On ${name}, ovnha can only monitor, take backups and restart a healthy cluster. ${caution}`
    );
  if (pods === undefined)
    return [
      { text: "add ssh access and the stop and start commands for each host to the site file.", needs: "site-file" },
      { text: "Alternatively, follow the manual procedure that {command} prints", command: ovnha("runbook") },
    ];
  if (pods.statefulSets !== undefined)
    return (
      "ovnha can replace a StatefulSet's database files only on Kube-OVN. " +
      "Each volume must belong to one node, the site file must have no stop commands, " +
      "and you need RBAC permissions to read volumes and nodes and to create pods and jobs. " +
      `Otherwise, replace the files manually${caution === undefined ? "" : `. ${caution}`}`
    );
  return [
    { text: "add ssh access for each node to the site file.", needs: "site-file" },
    "On Kube-OVN, you can instead grant RBAC permissions to read its workloads and to create pods and jobs",
  ];
}

export type ServiceVerb = "start" | "stop" | "restart";

/** The commands that start, stop or restart a member's server. None: an operator has to do it. */
function serviceCommands(site: Site, verb: ServiceVerb, name: string, database: string): readonly Command[] {
  const member = memberOf(site, name);
  const key = keyOfDatabase(database);
  if (member === undefined || key === undefined) return [];
  const { start, stop, restart } = member.databases[key];
  if (verb === "restart") return restart ?? (start.length === 0 || stop.length === 0 ? [] : [...stop, ...start]);
  return isInDatabasePod(member) ? [] : { start, stop }[verb];
}

/** Starts, stops or restarts a member's servers of some databases. A command that several of them share runs once. */
export function serviceActions(
  site: Site,
  verb: ServiceVerb,
  member: string,
  databases: readonly string[],
): readonly Action[] {
  const all = databases.map((database) => serviceCommands(site, verb, member, database));
  if (all.some((commands) => commands.length === 0)) return [byHand(site, verb, member, databases)];
  const commands = new Map(all.flat().map((command) => [JSON.stringify(command), command]));
  const at = site.profile.commandsAt === "here" ? HERE : member;
  return [...commands.values()].map((command) => runAt(at, command, { timeoutMs: SERVICE_MS }));
}

const HOW: Readonly<Record<ServiceVerb, string>> = {
  start: "Use the same commands as at boot",
  stop: "Make sure that no supervisor restarts ovsdb-server",
  restart: "Leave the database files in place",
};

function byHand(site: Site, verb: ServiceVerb, member: string, databases: readonly string[]): Action {
  const servers = databases.map((database) => {
    const { file, control } = pathsOf(site, member, database);
    return `the server with database file ${file} (control socket ${control})`;
  });
  const how = [HOW[verb], site.profile.caution ?? []].flat().join(". ");
  return { kind: "by hand", text: `on ${member}, ${verb} ${servers.join(" and ")}. ${how}` };
}

/** Other databases of the member whose servers stop or start with this one, because they share a command. */
export function alsoDown(site: Site, verb: ServiceVerb, member: string, database: string): string[] {
  const textsOf = (of: string): string[] =>
    serviceCommands(site, verb, member, of).map((command) => JSON.stringify(command));
  const own = new Set(textsOf(database));
  return Object.values(DATABASE_NAMES).filter(
    (other) => other !== database && textsOf(other).some((command) => own.has(command)),
  );
}

/** The effects of starting, stopping or restarting a member's servers, including those that share a command with them. */
export function serviceEffects(
  site: Site,
  verb: ServiceVerb,
  member: string,
  databases: readonly string[],
): StepEffect[] {
  const served: readonly string[] = memberOf(site, member)?.serves.map((key) => DATABASE_NAMES[key]) ?? [];
  const shared = databases.flatMap((database) => alsoDown(site, verb, member, database));
  const all = new Set([...databases, ...shared.filter((database) => served.includes(database))]);
  return [...all].map((database) => ({ type: verb, database, member }));
}
