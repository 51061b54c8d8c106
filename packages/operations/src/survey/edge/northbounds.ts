/** Asks the members' hosts which Northbounds their ovn-northd can reach, and which one it has read. */
import { hostOf, northdFolder, type SiteMember } from "@ovnha/cluster/internal/core";
import { callNorthd } from "@ovnha/cluster/internal";
import { serverRef } from "../../plan/server.ts";
import type { RestoreFacts } from "../facts.ts";
import { type CacheReading, judgeCache, unverifiedServers } from "../northbounds.ts";
import type { Server } from "../server.ts";
import { type Situation, situationsOf } from "../situation.ts";
import type { Survey } from "../survey.ts";
import type { Places } from "./places.ts";
import { askServer } from "./servers.ts";

type Probes = NonNullable<RestoreFacts["northboundProbes"]>;

/** Adds which Northbounds the instances of ovn-northd have read, and which they can reach. */
export async function withNorthbounds<S extends Survey>(places: Places, survey: S): Promise<S> {
  const [north, south] = situationsOf(places.site, survey.observation, survey);
  if (north === undefined || south === undefined) return survey;
  const [northdCaches, northboundProbes] = await Promise.all([
    readCaches(places, north, survey.hosts),
    probeNorthbounds(places, north),
  ]);
  return { ...survey, hosts: { ...survey.hosts, northdCaches, northboundProbes } };
}

/** Returns the size of a member's copy of Northbound, or why its ovn-northd does not tell. A paused instance answers too. */
export async function readCache(
  { site, tools }: Places,
  member: SiteMember,
  limitS?: number,
): Promise<CacheReading | "stopped" | "silent" | "unknown"> {
  const folder = northdFolder(site, member);
  if (folder === undefined) return "unknown";
  const { runner, signal } = tools(member.name);
  const answer = await callNorthd({ runner, folder, signal, ...(limitS && { limitS }) }, [
    "nb-connection-status",
    "memory/show",
  ]);
  if (typeof answer === "string") return answer;
  const [connection, memory = ""] = answer;
  const cells = /idl-cells-OVN_Northbound:(\d+)/.exec(memory)?.[1];
  return { cells: cells === undefined ? undefined : Number(cells), isConnected: connection !== "not connected" };
}

/** Returns which Northbound each responsive instance has read. */
async function readCaches(
  places: Places,
  north: Situation,
  { northd = {} }: RestoreFacts,
): Promise<RestoreFacts["northdCaches"]> {
  const asked = places.site.members.filter(
    ({ name }) => !["stopped", "silent", "unknown"].includes(northd[name] ?? "unknown"),
  );
  const entries = asked.map(async (member) => {
    const reading = await readCache(places, member);
    const cache = typeof reading === "string" ? undefined : judgeCache(reading, north);
    return cache === undefined ? [] : [[member.name, cache] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}

/**
 * Probes the Northbound client port of each unverified member from the other members. This tells a dead host from one that only ovnha
 * cannot reach, and that may be serving an empty database to ovn-northd.
 */
export async function probeNorthbounds(places: Places, north: Situation): Promise<Probes> {
  const origins = north.servers.filter(({ state }) => state !== "unknown").map(({ name }) => name);
  const entries = unverifiedServers(north).map(async (server) => {
    const { address, isGuess } = clientAddress(server);
    if (hostOf(address) === undefined) return [];
    const found = await Promise.all(origins.map((origin) => probe(places, origin, server, address, north)));
    const results = found.filter((result) => !isGuess || result !== "nothing");
    const worst = (["other", "own", "nothing"] as const).find((result) => results.includes(result));
    return worst === undefined ? [] : [[server.name, worst] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}

const DEFAULT_CLIENT_PORT = 6641;

/** Returns where the other members reach a server. The site file may have only a socket, or a port that is forwarded to this machine. */
function clientAddress({ member: { remotes, isPodOnly }, address = "" }: Server): {
  readonly address: string;
  readonly isGuess: boolean;
} {
  const { nb: remote = "" } = remotes;
  const host = hostOf(remote) ?? "localhost";
  const isShared = host === hostOf(address) || (isPodOnly !== true && !/^(127\.|::1$|localhost$)/.test(host));
  return { address: isShared ? remote : address.replace(/\d+$/, String(DEFAULT_CLIENT_PORT)), isGuess: !isShared };
}

/**
 * Arguments: a host and a port. It prints nothing if it cannot probe. The kernel of a frozen host still accepts connections, so only a
 * reaction counts: a reply, or the disconnection with which a TLS port rejects plain text.
 */
export const PROBE_SCRIPT = `
timeout 3 bash -c '
  exec 3<>"/dev/tcp/$0/$1" || exit 1
  printf %s "$2" >&3
  read -r -n 1 <&3
  exit 0' "$1" "$2" '{"id":0,"method":"echo","params":[]}'
case $? in
  0) echo answers ;;
  1 | 124 | 143) echo nothing ;;
esac`;

const PROBE_MS = 15_000;

async function probe(
  { tools }: Places,
  origin: string,
  { member }: Server,
  address: string,
  { clusterId }: Situation,
): Promise<Probes[string] | undefined> {
  const host = tools(origin);
  const port = address.slice(address.lastIndexOf(":") + 1);
  const command = ["sh", "-c", PROBE_SCRIPT, "ovnha", hostOf(address) ?? "", port];
  const result = await host.exec(command, { timeoutMs: PROBE_MS }).catch(() => undefined);
  host.signal?.throwIfAborted();
  const word = result?.stdout.trim();
  if (word !== "answers") return word === "nothing" ? word : undefined;
  // Without ovn-northd's certificate, a TLS port does not name its cluster.
  if (!address.startsWith("tcp:")) return "other";
  const facts = await askServer(host, { ...serverRef(member, "nb"), remotes: [address], onMember: true }).catch(
    () => undefined,
  );
  return facts !== undefined && facts.cid === clusterId ? "own" : "other";
}
