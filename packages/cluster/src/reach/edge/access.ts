/** How the members of a site are observed. */
import { filesTls, type TlsSource } from "@ovnha/client";
import { type DatabaseAccess, type HostAccess, type MemberAccess, targetsOf } from "../../site/targets.ts";
import { ownPortOf, portOf, remotesForClients, socketOf } from "../../site/client-remote.ts";
import type { DatabaseKey, DatabaseLayout } from "../../site/profile.ts";
import type { RunnerSpec, Site, SiteMember } from "../../site/site.ts";
import { lastOutputOf } from "./pod-runner.ts";
import { isDirect, runnerOf } from "./runners.ts";
import { placeOf } from "./this-machine.ts";

/** Returns how {@link observe} reaches every member of a site. */
export function accessesOf(site: Site): MemberAccess[] {
  const sockets = site.members.flatMap((member) =>
    placeOf(member, "tools").kind === "local"
      ? [...new Set(databasesOf(member).flatMap(({ controlSocket }) => controlSocket ?? []))]
      : [],
  );
  // Two servers cannot have one control socket, so it is unknown which member it belongs to.
  const isShared = (path = ""): boolean => sockets.indexOf(path) !== sockets.lastIndexOf(path);
  const files = site.members.flatMap((member) =>
    placeOf(member, "host").kind === "local" ? databasesOf(member).flatMap(({ file }) => file ?? []) : [],
  );
  return site.members.map((member) => {
    const tools = placeOf(member, "tools");
    const isUnreachable = (control: string | undefined): boolean =>
      tools.kind === "none" || (tools.kind === "local" && isShared(control));
    const host = placeOf(member, "host");
    const isOwnFile = (path = ""): boolean =>
      host.kind === "local" ? files.indexOf(path) === files.lastIndexOf(path) : host.kind !== "none";
    const reach = ({ remote, address, isRelay, file, identityFile, ...rest }: DatabaseAccess): DatabaseAccess => ({
      remote,
      ...(address === undefined ? {} : { address }),
      ...(isRelay === true ? { isRelay } : {}),
      ...(isUnreachable(rest.control) ? {} : rest),
      ...(isOwnFile(file) ? { file, identityFile } : {}),
    });
    const runner = isDirect(tools) || tools.kind === "none" ? undefined : runnerOf(tools);
    const own = Object.fromEntries(member.serves.map((key) => [key, reach(accessOf(site, member, key))]));
    return {
      name: member.name,
      ...own,
      databases: Object.fromEntries(
        Object.entries(member.others).map(([name, { controlSocket, ...access }]) => [
          name,
          reach({ ...access, control: controlSocket, ...prefixOf(member.databases.nb) }),
        ]),
      ),
      runner,
      ...(tools.kind === "pod" ? { lastOutput: lastOutputOf(tools) } : {}),
      host: host.kind === "none" ? undefined : { runner: runnerOf(host), ...sightOf(host) },
    };
  });
}

/** Returns the addresses of a site's servers for clients on this machine that use `dialerOf`, by schema name. */
export function clientRemotesOf(site: Site, databases?: readonly string[]): Map<string, string[]> {
  const all = [...targetsOf(accessesOf(site), databases)];
  return new Map(all.map(([name, targets]) => [name, targets.flatMap((target) => remotesForClients(site, target))]));
}

function databasesOf({ serves, databases, others }: SiteMember): (DatabaseLayout | SiteMember["others"][string])[] {
  return [...serves.map((key) => databases[key]), ...Object.values(others)];
}

function sightOf(host: RunnerSpec): Omit<HostAccess, "runner"> {
  const isPod = host.kind === "pod";
  return isPod && host.filePod?.["hostPID"] === true ? { seesNode: true } : { isPod };
}

function accessOf(site: Site, member: SiteMember, key: DatabaseKey): DatabaseAccess {
  const { databases, addresses, tools } = member;
  const { controlSocket, logFile, file } = databases[key];
  return {
    ...(tools.kind === "pod" ? waysToPod : waysToHost)(site, member, key),
    address: addresses[key],
    isRelay: member.relays?.includes(key),
    control: controlSocket,
    logFile,
    file,
    identityFile: site.identity,
    ...prefixOf(databases[key]),
  };
}

/** A port that this machine lacks the certificate for says nothing about its server. One that is closed does, so it is reported. */
function waysToHost(
  site: Site,
  member: SiteMember,
  key: DatabaseKey,
): Pick<DatabaseAccess, "remote" | "inside" | "socket"> {
  const socket = `unix:${socketOf(member, key)}`;
  const remote = member.remotes[key] ?? socket;
  if (member.tools.kind !== "ssh" || !remote.startsWith("ssl:")) return { remote, socket };
  return portOf(site, member, key) === undefined ? { remote, inside: socket } : { remote, socket };
}

/** Many operators reach only the API server. The port is asked from its own pod, where no firewall is in the way. */
function waysToPod(site: Site, member: SiteMember, key: DatabaseKey): Pick<DatabaseAccess, "remote" | "inside"> {
  const socket = `unix:${socketOf(member, key)}`;
  return { remote: portOf(site, member, key) ?? socket, inside: ownPortOf(member, key) ?? socket };
}

function prefixOf({ toolPrefix }: DatabaseLayout): Pick<DatabaseAccess, "toolPrefix"> {
  return toolPrefix.length === 0 ? {} : { toolPrefix };
}

/** Returns the keys and certificates for `ssl:` remotes that the site names. */
export function tlsOf({ tls }: Site): TlsSource | undefined {
  if (tls === undefined) return undefined;
  const { ca, certificate, key, serverName, verifyHost } = tls;
  // A site that says nothing about names treats the certificates of ovs-pki as ovn-nbctl does.
  const acceptOvsPki = verifyHost === undefined && serverName === undefined;
  return filesTls({ ca, cert: certificate, key, serverName, verifyHost, acceptOvsPki });
}
