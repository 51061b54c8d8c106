/** Finds the members of a cluster from one of them, for `ovnha init`. */
import { ASK_MS, askOthers, askServers, type Missing, type Place, socketsAt } from "./ask-servers.ts";
import { withKollaRelays } from "./kolla-relays.ts";
import { localRunner, RunnerError } from "@ovnha/runner";
import { ClusterError } from "../../error.ts";
import { hostOf } from "../../address.ts";
import { aimFile, type KubernetesPlace } from "../../site/aim.ts";
import { describeSite, type FoundSite } from "../../site/describe.ts";
import { formatSite } from "../../site/format.ts";
import { describeNamespace, textOf } from "../kubernetes/edge/find-kube-ovn.ts";
import { DEBIAN } from "../../site/layouts/hosts.ts";
import { KUBE_OVN } from "../../site/layouts/kubernetes.ts";
import { withOtherLayouts } from "../../site/other-layouts.ts";
import { parseSite } from "../../site/parse.ts";
import { DATABASE_KEYS, type DatabaseKey, type LayoutProfile } from "../../site/profile.ts";
import { PROFILES } from "../../site/profiles.ts";
import { membersOfRemotes } from "../../site/remotes.ts";
import { runnerOfSsh } from "../../site/runner-spec.ts";
import type { MemberFile, PodFile } from "../../site/site-file.ts";
import { onHosts } from "../../site/which-profile.ts";
import { recognizeServers, socketsOf } from "./here.ts";
import { type Login, loginAt, pathsToUse } from "./login.ts";
import { findPods, type FoundPods } from "./pods.ts";
import { runnerOf } from "./runners.ts";
import { listServers } from "./server-names.ts";
import { describeStatefulSets } from "./stateful-sets.ts";
import { profileOfUnits } from "./units.ts";

/** One member from which the others are found. Default: this machine. */
export interface SiteStart extends KubernetesPlace {
  /** Its host, as in a site file: `root@10.0.0.1`. */
  readonly ssh?: MemberFile["ssh"];
  /** Its pod, as in a site file: `openstack/ovsdbserver-nb-0`. `context`, `namespace` and `kubeconfig` apply to it. */
  readonly pod?: MemberFile["pod"];
  /** Its control socket. Default: the usual places. */
  readonly control?: string | undefined;
  /** Client addresses, if nothing else is known. They do not reveal the other members. */
  readonly nb?: string | undefined;
  readonly sb?: string | undefined;
}

export interface DiscoveredSite {
  /** A site file: YAML with comments, which {@link parseSite} accepts. */
  readonly text: string;
  /** What could not be found out, and what to add for it. */
  readonly missing: readonly string[];
}

export interface DiscoverOptions {
  /** The layouts that are searched. Default: all. */
  readonly profiles?: readonly LayoutProfile[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Describes a cluster from one of its members: `cluster/status` names the Raft addresses of the others.
 *
 *     const { text, missing } = await discoverSite({ ssh: "root@10.0.0.1" });
 *
 * @throws ClusterError if there is no server, or none that answers; RunnerError if the host or the pod cannot be reached.
 */
export async function discoverSite(start: SiteStart = {}, options: DiscoverOptions = {}): Promise<DiscoveredSite> {
  if (start.nb !== undefined || start.sb !== undefined) {
    const missing = [
      'Add any other members, which cannot be discovered from a client address. Or run "ovnha init" with a host, a pod or a control socket',
      'Add "ssh" or "pod" to each member. Without either, ovnha can only query the client addresses',
    ];
    const [nb, sb] = await Promise.all([start.nb, start.sb].map((list) => listServers(list, options.signal)));
    return written({ members: membersOfRemotes(nb, sb) }, "The OVN databases at the given addresses.", missing);
  }
  const missing: string[] = [];
  const pods =
    start.pod === undefined ? undefined : await findPods(start, options.profiles ?? PROFILES, options.signal);
  const ofWorkloads = pods && start.control === undefined ? await fromWorkloads(pods, options.signal) : undefined;
  if (ofWorkloads !== undefined) return ofWorkloads;
  if (pods?.profile.pods?.statefulSets !== undefined) {
    const file = await describeStatefulSets(pods, pods.profile.pods, options.signal);
    return written(file, `The OVN databases in the namespace ${pods.spec.namespace}.`, []);
  }
  const found =
    pods === undefined ? await fromHost(start, options, missing) : await fromPod(start, pods, options, missing);
  const described = withOtherLayouts(describeSite(found), found, missing);
  const file = described.profile === "kolla" ? await withKollaRelays(described, missing, options.signal) : described;
  if (
    Object.values(found.servers).some((one) => one !== "silent" && one?.own !== undefined && one.members.length === 1)
  )
    missing.push(
      `Add any other members, or run "ovnha init" against another member. ${found.first.name} lists only itself in its cluster, which can happen after a disk wipe`,
    );
  if (Object.values(found.servers).some((one) => one !== "silent" && sharesHosts(one?.members ?? [])))
    missing.push('Add "remote" and the paths to each member that shares its host with an earlier one');
  if (file.tls !== undefined)
    missing.push('Add your client certificate files under "tls", because the servers use TLS');
  return written(file, `The OVN databases of ${found.first.name} and the other members of its cluster.`, missing);
}

function sharesHosts(addresses: readonly string[]): boolean {
  return new Set(addresses.map(hostOf)).size < addresses.length;
}

function written(file: Parameters<typeof formatSite>[0], title: string, missing: readonly string[]): DiscoveredSite {
  const text = formatSite(file, title, missing);
  parseSite(text, "the new site file");
  return { text, missing };
}

/** The workloads of Kube-OVN also know the members in an outage. Undefined: this user cannot read them, or there are none. */
async function fromWorkloads(
  { profile, spec, own }: FoundPods,
  signal: AbortSignal | undefined,
): Promise<DiscoveredSite | undefined> {
  if (profile !== KUBE_OVN) return undefined;
  const { namespace, context, kubeconfig, kubectl } = spec;
  const found = await describeNamespace({ namespace, context, kubeconfig, kubectl }, signal).catch((error: unknown) => {
    if (error instanceof RunnerError && error.code === "UNREACHABLE") return undefined;
    throw error;
  });
  if (found === undefined) return undefined;
  const members = found.file.members.map((member) =>
    own.pod === undefined ? member : { ...member, pod: { ...(member.pod as PodFile), ...(own.pod as PodFile) } },
  );
  const file = { ...aimFile(found.file, { context, kubeconfig }), members };
  return { text: textOf({ ...found, file }), missing: found.missing };
}

async function fromHost(start: SiteStart, options: DiscoverOptions, missing: Missing): Promise<FoundSite> {
  const { profiles = PROFILES, signal } = options;
  const plain = start.ssh === undefined ? localRunner() : runnerOf(runnerOfSsh(start.ssh));
  const name = (await plain.run("hostname", [], { timeoutMs: ASK_MS, signal })).stdout.trim() || plain.name;
  const visible = await recognizeServers(plain, profiles, signal);
  const usual = pathsToUse(visible === undefined ? onHosts(profiles) : [visible.profile]);
  const login = await loginAt(start.ssh, start.control === undefined ? usual : [start.control], signal);
  const { runner, refusal } = login;
  const recognized = login.sudo ? await recognizeServers(runner, profiles, signal) : visible;
  const [found = recognized?.profile] = start.control === undefined ? [] : [recognized?.profile ?? profiles[0]];
  if (found === undefined)
    throw new ClusterError(
      "UNREACHABLE",
      `${runner.name}: no OVN database server found (no control socket ${socketsOf(profiles)}). If the socket is elsewhere, specify its path. During an outage, do not start a server just to create a site file. Copy the site file from another machine or from a backup directory instead${refusal === undefined ? "" : `. This user cannot read all of the socket directories, and ${refusal}`}`,
    );
  const isUnknown = recognized?.isCertain !== true;
  if (isUnknown) missing.push(UNKNOWN_PLATFORM);
  for (const key of recognized?.assumed ?? [])
    missing.push(
      `Check "file" under "${key}". The path is a guess, because the container engine did not report the volume ovn_${key}_db`,
    );
  const ofUnits = isUnknown ? found : await profileOfUnits(runner, found, recognized.serves, signal);
  if (ofUnits === undefined)
    missing.push(
      'Add "stop" and "start" commands under "nb" and "sb", because neither ovn-db@.service nor ovn-northd.service is active',
    );
  const profile = ofUnits ?? found;
  const place: Place = { runner, isLocal: login.isDirect, profile, signal };
  const ask = async (): Promise<FoundSite["servers"]> =>
    askServers(
      place,
      await socketsAt(place, start.control, recognized?.serves ?? []),
      start.control !== undefined || isUnknown,
      missing,
    );
  const servers = await ask().catch((cause: unknown) => {
    if (refusal === undefined || !(cause instanceof ClusterError) || cause.code !== "UNREACHABLE") throw cause;
    throw new ClusterError("UNREACHABLE", `this user cannot reach the control sockets, and ${refusal}`, { cause });
  });
  const first = { name, ...(start.ssh === undefined ? {} : { ssh: start.ssh }), ...rightsOf(name, login, missing) };
  const paths = start.control === undefined ? pathsToUse([profile]) : [start.control];
  const others = await askOthers(place, start.control, recognized?.others ?? {}, missing);
  const known = [...Object.values(servers), ...others.map(({ server }) => server)];
  const hosts = await otherHosts(start, known, paths, signal, missing);
  // A file without a profile has the paths and ports of Debian, so it must say what differs from those.
  if (isUnknown) return { profile: DEBIAN, isUnknown, servers, others, hosts, first };
  const values = profile.values["engine"] === "podman" ? profile.values : undefined;
  return { profile, values, servers, others, hosts, first };
}

const UNKNOWN_PLATFORM =
  'The platform was not recognized. Check the paths under "nb" and "sb" and fill in their "stop" and "start" commands, or replace those settings with a "profile"';

function rightsOf(name: string, { sudo, refusal }: Login, missing: Missing): Pick<MemberFile, "sudo"> {
  if (refusal !== undefined)
    missing.push(`Give this user root access on ${name}, and then set "sudo: true": ${refusal}`);
  return sudo ? { sudo } : {};
}

async function fromPod(
  start: SiteStart,
  pods: FoundPods,
  { signal }: DiscoverOptions,
  missing: Missing,
): Promise<FoundSite> {
  const { profile, spec, node, hosts, own, values } = pods;
  const place: Place = { runner: runnerOf(spec), isLocal: false, profile, signal };
  const sockets = await socketsAt(place, start.control, DATABASE_KEYS);
  const servers = await askServers(place, sockets, start.control !== undefined, missing);
  missing.push(
    'Add "ssh" to each member. Without it, ovnha reads the database files through the pods, which fails while they are down',
  );
  return { profile, values, servers, hosts, first: { name: node, ...own } };
}

/** Tries to reach the other hosts as the first one, and asks for their names. */
async function otherHosts(
  { ssh }: SiteStart,
  servers: readonly FoundSite["servers"][DatabaseKey][],
  paths: readonly string[],
  signal: AbortSignal | undefined,
  missing: Missing,
): Promise<Map<string, MemberFile>> {
  const known = servers.flatMap((server) => (server === "silent" ? [] : (server ?? [])));
  const own = new Set(known.map((server) => hostOf(server.own ?? "")));
  const others = new Set(known.flatMap(({ members }) => members.flatMap((address) => hostOf(address) ?? [])));
  const hosts = new Map<string, MemberFile>();
  await Promise.all(
    [...others].map(async (host) => {
      if (own.has(host)) return;
      const same = sameAccess(ssh, host);
      const runner = runnerOf(runnerOfSsh(same));
      try {
        const { stdout } = await runner.run("hostname", [], { timeoutMs: ASK_MS, signal });
        const name = stdout.trim() || host;
        hosts.set(host, { name, ssh: same, ...rightsOf(name, await loginAt(same, paths, signal), missing) });
      } catch (error) {
        if (!(error instanceof RunnerError) || error.code === "CANCELED") throw error;
        hosts.set(host, { name: host });
        missing.push(
          `Add a working "ssh" setting for ${host}. The connection failed: ${error.message.split("\n", 1)[0]}`,
        );
      }
    }),
  );
  return hosts;
}

/** The same user, port and key for another host. */
function sameAccess(ssh: MemberFile["ssh"], host: string): NonNullable<MemberFile["ssh"]> {
  if (typeof ssh === "object") return { ...ssh, host };
  const spec = runnerOfSsh(ssh ?? host);
  const bracketed = host.includes(":") ? `[${host}]` : host;
  return `${spec.user === undefined ? "" : `${spec.user}@`}${bracketed}${spec.port === undefined ? "" : `:${spec.port}`}`;
}
