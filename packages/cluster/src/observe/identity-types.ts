/** The data that an operator has accepted, as far as it could be read. It shows a later loss, which the acceptance does not cover. */
export type AcceptedData = {
  /** The number of rows in each table. */
  readonly rows?: Readonly<Record<string, number>> | undefined;
  /** The last committed Raft log index. */
  readonly index?: number | undefined;
  /** The sequence number in the global row. */
  readonly nbCfg?: number | undefined;
};

/** What keepers and operators have stored beside a member's database file. Times are Unix times in ms. */
export type IdentityRecords = {
  /** Written by a keeper while members lack the cluster that it knows. */
  readonly site?: {
    readonly version: 1;
    /** The site's own cluster. */
    readonly clusterId: string;
    /** The clusters from which it was rebuilt, the oldest first. */
    readonly ancestors?: readonly string[] | undefined;
    /** Its size in rows times columns, and when the keeper measured it. */
    readonly content?:
      | { readonly cells: number; readonly networkRows?: number | undefined; readonly atMs: number }
      | undefined;
    /** The other clusters that the keeper found on the members. */
    readonly others: readonly string[];
    /** Where the keeper looks for backups. */
    readonly backups?: { readonly host: string; readonly directory: string } | undefined;
  };
  /** Written by `ovnha accept`. */
  readonly accepted?: AcceptedData & {
    readonly version: 1;
    readonly clusterId: string;
    /** Always later than that of the previous acceptance, even if the operators' clocks disagree. */
    readonly acceptedMs: number;
    /** The clusters that counted as the site's own until then. */
    readonly replaces: readonly string[];
    /** The other clusters, on the members or in the backups, whose loss the operator was shown and has agreed to. */
    readonly discards?: readonly string[] | undefined;
    /** The size and the last commit that were accepted. Any loss beyond them is reported again. */
    readonly content?:
      | { readonly cells: number; readonly networkRows?: number | undefined; readonly atMs: number }
      | undefined;
    readonly committed?: { readonly index: number; readonly term: number; readonly atMs: number } | undefined;
  };
  /** Takes the place of `accepted` for a standalone database, which has no cluster ID. */
  readonly acceptedStandalone?: AcceptedData & {
    readonly version: 1;
    readonly model: "standalone";
    readonly acceptedMs: number;
  };
};
