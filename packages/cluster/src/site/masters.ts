/** What Kubernetes says about the masters of Kube-OVN: the nodes that run its databases. All addresses are in lower case. */

/** A node that has the labels which ovn-central requires. */
export interface MasterNode {
  readonly name: string;
  /** Its internal IP addresses. Kube-OVN's chart writes the first one into `NODE_IPS`. */
  readonly addresses: readonly string[];
  readonly isReady: boolean;
}

/** A workload that connects to the databases, with its `OVN_DB_IPS`. */
export interface DatabaseClient {
  readonly name: string;
  readonly addresses: readonly string[];
}

export interface KubeOvnMasters {
  /** `NODE_IPS` of the ovn-central Deployment. */
  readonly nodeIps: readonly string[];
  /** Undefined if the nodes cannot be listed, or if ovn-central does not select them by label. */
  readonly labelled: readonly MasterNode[] | undefined;
  readonly clients: readonly DatabaseClient[];
  /** Some ovn-central pods still have an earlier `NODE_IPS`. */
  readonly isRollingOut?: boolean | undefined;
  /** An image of ovn-central whose tag shows no version, so that its leader checker may be one that deletes files. */
  readonly unknownImage?: string | undefined;
  /** What the start script creates where it finds no database file. Undefined if that depends on an unknown version. */
  readonly onEmptyDisk?: "cluster" | "standalone" | undefined;
}

/** Returns the labelled nodes that `NODE_IPS` does not list. The scheduler may put a database pod there, but it cannot start. */
export function waitingMasters({ labelled = [], nodeIps }: KubeOvnMasters): MasterNode[] {
  return labelled.filter(({ addresses }) => !addresses.some((address) => nodeIps.includes(address)));
}
