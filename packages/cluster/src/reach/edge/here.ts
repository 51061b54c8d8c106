/** The servers of this machine as a site. */
import { hostname } from "node:os";
import { localRunner, type Runner } from "@ovnha/runner";
import { ClusterError } from "../../error.ts";
import { unixctl } from "../../control/edge/socket.ts";
import type { Control } from "../../control/control.ts";
import { readSyncState } from "../../control/answers.ts";
import { interconnectOf } from "../../site/interconnect.ts";
import { DEBIAN, KOLLA } from "../../site/layouts/hosts.ts";
import { DATABASE_NAMES, type DatabaseKey, type LayoutProfile } from "../../site/profile.ts";
import { siteOfRemotes } from "../../site/remotes.ts";
import type { OtherFile } from "../../site/site-file.ts";
import { PROFILES } from "../../site/profiles.ts";
import { resolveSite } from "../../site/resolve.ts";
import type { Site, SiteMember } from "../../site/site.ts";
import { onHosts, pathsOf, type RecognizedProfile, recognizeProfile } from "../../site/which-profile.ts";
import { type KollaHost, kollaHost } from "./kolla.ts";
import { profileOfUnits } from "./units.ts";

const PROBE_MS = 10_000;
/** A server that hangs is reported by the observation, so it must not delay that for long. In ms. */
const SOURCE_MS = 1_000;

/**
 * Makes a site of the OVN database servers that run on this machine. It finds them by their control sockets.
 * If they are standbys, their active server is a member too.
 * Unless a unit or a file proves the platform, the site has no commands that stop or start a server.
 * `profiles`: the layouts that are searched. Default: all.
 *
 * @throws ClusterError `INVALID_CONFIG` if there is none.
 */
export async function siteHere(profiles: readonly LayoutProfile[] = PROFILES): Promise<Site> {
  const found = await recognizeServers(localRunner(), profiles);
  if (found === undefined)
    throw new ClusterError(
      "INVALID_CONFIG",
      `no running OVN database server was found on this machine (no control socket ${socketsOf(profiles)}). To reach a cluster elsewhere, create a site file with "ovnha init"`,
    );
  const { profile, serves, others } = found;
  const isServed = (key: "nb" | "sb"): Record<string, never> | false => (serves.includes(key) ? {} : false);
  const member = { name: hostname(), nb: isServed("nb"), sb: isServed("sb"), databases: others };
  const proven = found.isCertain ? await profileOfUnits(localRunner(), profile, serves, undefined) : undefined;
  const { databases, directories, northd } = profile;
  const none = proven === undefined && { nb: { stop: [], start: [] }, sb: { stop: [], start: [] } };
  const base = proven ?? { ...DEBIAN, databases, directories, northd };
  const site = resolveSite({ ...none, members: [member] }, "this machine", base);
  const [nb, sb] = await Promise.all(
    (["nb", "sb"] as const).map((key) => (serves.includes(key) ? sourceHere(profile, key) : undefined)),
  );
  const active =
    (nb ?? sb) === undefined ? [] : siteOfRemotes(nb, sb).members.filter(({ name }) => name !== member.name);
  return { ...site, members: [...site.members.map((each) => onHost(each, profile)), ...active] };
}

async function sourceHere({ databases }: LayoutProfile, key: DatabaseKey): Promise<string | undefined> {
  const source = await sourceOf(unixctl(databases[key].controlSocket, { timeoutMs: SOURCE_MS }), DATABASE_NAMES[key]);
  // Without a certificate the handshake fails, and the active server logs that as an error.
  return source?.startsWith("ssl:") === true ? undefined : source;
}

/** Returns the address from which a standby copies; undefined for any other server, and without an answer. */
export async function sourceOf(control: Control, database: string): Promise<string | undefined> {
  try {
    const source = readSyncState(await control.call("ovsdb-server/sync-status"), database)?.source;
    return source !== undefined && /^(tcp|ssl|unix):/.test(source) ? source : undefined;
  } catch (error) {
    if (error instanceof ClusterError && error.code !== "ABORTED") return undefined;
    throw error;
  }
}

/** `others`: the databases of the interconnection whose control sockets exist. */
type Recognized = RecognizedProfile & Partial<KollaHost> & { readonly others: Readonly<Record<string, OtherFile>> };

/** Kubernetes mounts the sockets and files of the pods from the host, so nothing has to go through kubectl. */
function onHost(member: SiteMember, { databases }: LayoutProfile): SiteMember {
  const { nb, sb } = member.databases;
  return {
    ...member,
    host: { kind: "local" },
    tools: { kind: "local" },
    databases: { nb: { ...nb, file: databases.nb.file }, sb: { ...sb, file: databases.sb.file } },
  };
}

/** Finds out which profile the servers have where a runner runs; undefined if there is no control socket. */
export async function recognizeServers(
  runner: Runner,
  profiles: readonly LayoutProfile[],
  signal?: AbortSignal,
): Promise<Recognized | undefined> {
  const possible = onHosts(profiles);
  const sockets = possible.flatMap(interconnectOf).map(([, { control }]) => control);
  const paths = new Set([...pathsOf(possible), ...sockets]);
  const { stdout } = await runner.run("ls", ["-d", "--", ...paths], { timeoutMs: PROBE_MS, signal });
  const existing = new Set(stdout.split("\n"));
  const othersOf = (of: LayoutProfile): [string, OtherFile][] =>
    interconnectOf(of).filter(([, { control }]) => existing.has(control));
  const recognized = recognizeProfile(possible, existing, runner.name !== "local");
  const profile = recognized?.profile ?? possible.find((each) => othersOf(each).length > 0);
  if (profile === undefined) return undefined;
  const { serves = [], isCertain = false } = recognized ?? {};
  const found = { profile, serves, isCertain, others: Object.fromEntries(othersOf(profile)) };
  return profile === KOLLA && isCertain ? { ...found, ...(await kollaHost(runner, serves, signal)) } : found;
}

/** The control sockets that were searched, for messages. */
export function socketsOf(profiles: readonly LayoutProfile[]): string {
  return [...new Set(onHosts(profiles).map(({ databases }) => databases.nb.controlSocket))].join(", ");
}
