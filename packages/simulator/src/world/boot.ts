/**
 * What a host does with its database file before it starts ovsdb-server: the start scripts of the packages, of Kube-OVN,
 * and the shortcuts that people take.
 */
import { createClusterImage, joinClusterImage } from "@ovnha/raft";
import type { BootPolicy, ClusterSpec } from "../scenario/types.ts";
import type { Host } from "./host.ts";
import { uuidOf } from "./ids.ts";
import type { Net } from "./net.ts";
import type { Server } from "./server.ts";

export const DATABASE = "OVN_Northbound";

/** The parts of a world that start scripts depend on. */
type Surroundings = {
  readonly hosts: readonly Host<Server>[];
  readonly net: Net;
  readonly scenario: { readonly cluster: ClusterSpec };
  /** How many clusters were created. */
  clusters: number;
  newEid(): string;
};

/** The file that a server starts with, in words and as a code. */
export type StartFile = { readonly how: string; readonly origin: "same-file" | "new-cluster" | "join" };

/** Gives the host a file if it has none. Undefined if there is nothing to start with. */
export function prepare(
  world: Surroundings,
  host: Host<Server>,
  policy: BootPolicy,
  via: readonly Host<Server>[] = world.hosts.filter(({ isMember }) => isMember),
): StartFile | undefined {
  const { disk } = host;
  if (disk.header !== undefined) return { how: "its existing database file", origin: "same-file" };
  switch (policy) {
    case "same-disk":
      return undefined;
    case "bootstrap":
      return bootstrap(world, host);
    case "join":
      return join(via, host, undefined);
    case "join-same-sid":
      return join(via, host, disk.identity);
    case "kube-ovn":
      if (disk.identity !== undefined) return join(via, host, disk.identity);
      return host.index === 0 && !seesLeader(world, host) ? bootstrap(world, host) : join(via, host, undefined);
  }
}

export function bootstrap(world: Surroundings, host: Host<Server>): StartFile {
  const cid = uuidOf(0xc1, world.clusters++);
  const { electionTimerMs } = world.scenario.cluster;
  host.disk.replace(
    ...parts(
      createClusterImage({
        cid,
        sid: host.newSid(),
        eid: world.newEid(),
        name: DATABASE,
        address: host.address,
        data: [0, 0],
        ...(electionTimerMs === 1000 ? {} : { electionTimerMs }),
      }),
    ),
  );
  return { how: "a newly bootstrapped cluster", origin: "new-cluster" };
}

function join(
  via: readonly Host<Server>[],
  host: Host<Server>,
  identity: { readonly sid: string; readonly cid: string | undefined } | undefined,
): StartFile {
  const remotes = via.filter((other) => other !== host).map(({ address }) => address);
  const sid = identity?.sid ?? host.newSid();
  host.disk.replace(
    ...parts(joinClusterImage({ sid, cid: identity?.cid, name: DATABASE, address: host.address, remotes })),
  );
  const how =
    identity === undefined
      ? "an empty file and a new server ID, and asks to join"
      : "an empty file and its old server ID, and asks to join";
  return { how, origin: "join" };
}

const parts = ({ header, records }: ReturnType<typeof createClusterImage>): [typeof header, typeof records] => [
  header,
  records,
];

/** Whether a member that can be reached reports that it is the leader (`ovsdb-client query … leader`, as start scripts ask). */
function seesLeader(world: Surroundings, host: Host<Server>): boolean {
  return world.hosts.some(
    (other) =>
      other !== host &&
      other.server !== undefined &&
      !other.server.isPaused &&
      other.server.node.role === "leader" &&
      !world.net.isBlocked(host.index, other.index) &&
      !world.net.isBlocked(other.index, host.index),
  );
}
