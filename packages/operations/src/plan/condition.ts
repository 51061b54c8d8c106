/** Conditions on the state of a cluster. An observation decides whether they hold, never the result of a command. */
export type Condition =
  /** A leader that has a quorum, and that a majority follows. A member that is cut off does not count against it. */
  | { readonly type: "one-leader"; readonly database: string }
  /** The named member is the leader, so that its control socket accepts the command. */
  | { readonly type: "leads"; readonly database: string; readonly member: string }
  /** Another member than the named one is the leader. */
  | { readonly type: "follows"; readonly database: string; readonly member: string }
  /** No member leads this cluster, and the members that are `away` still do not answer. */
  | {
      readonly type: "no-leader";
      readonly database: string;
      readonly clusterId: string;
      readonly away: readonly string[];
    }
  /** A majority without the named member has acknowledged everything that is committed. */
  | { readonly type: "spare"; readonly database: string; readonly member: string }
  /** The control socket of the named member answers. */
  | { readonly type: "answers"; readonly database: string; readonly member: string }
  /** No member hears the server (`short@address`) or answers as it. Enough only if a disk has shown that its file is gone. */
  | { readonly type: "unheard"; readonly database: string; readonly server: string }
  /** The named member has a usable file with this server id, and no leader would overwrite its committed entries. */
  | { readonly type: "has-file"; readonly database: string; readonly member: string; readonly serverId: string }
  /** The file of the named member, if it has one with content, is still of this cluster. */
  | { readonly type: "same-cluster"; readonly database: string; readonly member: string; readonly clusterId: string }
  /**
   * The named member has no log of this cluster that ends after `index` and is newer than that of the member `than`. Entries
   * without a transaction, which elections add, do not count if the last transaction is still that of `lastWriteMs`.
   */
  | {
      readonly type: "no-newer-file";
      readonly database: string;
      readonly member: string;
      readonly clusterId: string;
      readonly index: number;
      readonly than?: string;
      readonly lastWriteMs?: number;
    }
  /** Without this server (`short@address`), the live members are still a majority of the others. */
  | { readonly type: "quorum-without"; readonly database: string; readonly server: string }
  /** At least this many more members may fail. */
  | { readonly type: "tolerance"; readonly database: string; readonly least: number }
  /** The named member is part of the cluster and has acknowledged everything that is committed. */
  | { readonly type: "caught-up"; readonly database: string; readonly member: string }
  /** There is a quorum, and no other member than these is silent. */
  | { readonly type: "others-live"; readonly database: string; readonly except: readonly string[] }
  /** No member lists the server (`short@address`), and none is about to add or remove it. */
  | { readonly type: "absent"; readonly database: string; readonly server: string }
  /** No member hears the server, and two independent sources report it as silent. */
  | { readonly type: "silent"; readonly database: string; readonly server: string }
  /** Every member that answers has this election timer, and none is changing it. In ms. */
  | { readonly type: "timer"; readonly database: string; readonly ms: number }
  /** The named member answers and is not leaving. */
  | { readonly type: "staying"; readonly database: string; readonly member: string }
  /** No member is being added or removed, and the election timer is not being changed. */
  | { readonly type: "no-change-under-way"; readonly database: string }
  /** No process listens on the member's sockets. A server that hangs, or a socket without permission, is not stopped. */
  | { readonly type: "stopped"; readonly database: string; readonly member: string }
  /** The database works, and there is no finding above `info`. */
  | { readonly type: "healthy"; readonly database: string };
