/** What a step does to one member's server of one database, whichever commands carry it out. */
export type StepEffect = { readonly database: string; readonly member: string } & (
  | { readonly type: "start" | "stop" | "restart" | "leave" | "hand over" }
  /** The member's file is moved aside, or the file that was moved aside first is put back. */
  | { readonly type: "take file" | "return file" }
  /** The member gets a file with a new id, with which it joins through these members. */
  | { readonly type: "join"; readonly through: readonly string[] }
  /**
   * The member gets the file of a new cluster, with the whole log that member `from` had. Without `from`, the rows come from a
   * backup or from a file that was set aside. With `members`, each of them gets a finished file of this one cluster, whose log
   * index is above all earlier ones. Without `members`, the cluster has one member, and its log begins again.
   */
  | { readonly type: "create"; readonly from?: string; readonly members?: readonly string[] }
  /** About the member's ovn-northd; `database` is Northbound. */
  | { readonly type: "pause northd" | "resume northd" | "start northd" | "reset northd" }
  /** The member is asked to remove a server, by its whole id or the beginning of it. */
  | { readonly type: "kick"; readonly serverId: string }
  | { readonly type: "timer"; readonly ms: number }
);
