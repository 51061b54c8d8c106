/** Finds in the log of an ovn-northd which member it is connected to. Its control socket does not report that. */
import { comparable, hostOf, networkEndpoint } from "../address.ts";
import { linesOf, ofLastProcess } from "../observe/log-lines.ts";
import type { MemberClients } from "../observe/surroundings/types.ts";
import { type MemberObservation, statusOf } from "../observe/types.ts";
import { type DatabaseKey, folderOf } from "../site/profile.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { addressesIn } from "./client-logs.ts";
import { isInJudgedCluster, type Judged, serversOf } from "./databases.ts";

/** `isOwn`: the server is known to be in the site's cluster. It is undefined if the address does not identify a member. */
export type Peer = { readonly address: string; readonly isOwn: boolean | undefined };

const USUAL_PORTS = { nb: 6641, sb: 6642 };
const SOCKET_NAMES = { nb: /^unix:.*nb[^/]*$/, sb: /^unix:.*sb[^/]*$/ };

/** Returns the server of a database to which an instance last connected, however long ago. */
export function peerOf(facts: Judged, { member, northdLog }: MemberClients, key: DatabaseKey): Peer | undefined {
  const servers = serversOf(facts, DATABASE_OF[key]);
  const ports = [USUAL_PORTS[key], ...servers.flatMap(remotesOf).flatMap((each) => networkEndpoint(each)?.port ?? [])];
  const address = addressesIn(ofLastProcess(linesOf(northdLog?.text ?? ""))).findLast(
    (each) => SOCKET_NAMES[key].test(each) || ports.includes(networkEndpoint(each)?.port ?? 0),
  );
  if (address === undefined) return undefined;
  const server = serverAt(servers, address, member);
  return { address, isOwn: server && isInJudgedCluster(facts, DATABASE_OF[key], server) };
}

function remotesOf({ asked }: MemberObservation): string[] {
  return asked.remote?.split(",").map(comparable) ?? [];
}

function serverAt(servers: readonly MemberObservation[], address: string, from: string): MemberObservation | undefined {
  const host = hostOf(address);
  const isOnHost = (seen: MemberObservation): boolean =>
    host === undefined
      ? runDirectory(seen.asked.control ?? "") === runDirectory(address)
      : [...remotesOf(seen), statusOf(seen)?.address ?? seen.asked.address ?? ""].map(hostOf).includes(host);
  const exact = servers.filter((seen) => remotesOf(seen).includes(comparable(address)));
  const matches = exact.length > 0 ? exact : servers.filter(isOnHost);
  if (matches.length === 1) return matches[0];
  // A socket has the same path on every host, and leads to the local server.
  return host === undefined ? matches.find(({ member }) => member === from) : undefined;
}

function runDirectory(socket: string): string {
  return folderOf(socket.replace(/^(unix:)?(\/var(?=\/run\/))?/, ""));
}
