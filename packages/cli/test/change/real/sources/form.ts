/** The types of the table of documented ways to restore. */

export type Key = "nb" | "sb";

/** One documented way to restore. */
export type Form = {
  readonly name: string;
  /** What the operator types into bash, in a directory that has the inputs of the form's group. */
  readonly command: string;
  /** The databases in the site file. Default: only Northbound, which halves the cost. */
  readonly databases?: readonly Key[];
  /**
   * The members before the command. Default: "wiped", without files or servers. "bootstrapped" members have formed an empty cluster on
   * wiped disks. "stopped" and "running" members have their original files.
   */
  readonly members?: "wiped" | "bootstrapped" | "stopped" | "running";
  /** The command only writes files, and the servers are started after it. */
  readonly needsStart?: true;
  /** The rows that each database must have afterwards: those of the time $EARLY, or by default the last ones. */
  readonly rows?: Readonly<Partial<Record<Key, "early">>>;
};

/** Forms that share one site and its inputs. */
export type Group = {
  readonly name: string;
  /** The site starts with one standalone server for each database, instead of clusters of three. */
  readonly isStandalone?: true;
  /** `ovnha backup take --follow` runs while the site is filled and the inputs are made. */
  readonly hasContinuousBackup?: true;
  /** A bash script that makes the inputs, while the site's servers run with their last rows. */
  readonly inputs: string;
  readonly forms: readonly Form[];
};

export const BOTH: readonly Key[] = ["nb", "sb"];
export const NORTHBOUND_EARLY = { nb: "early" } as const;
export const BOTH_EARLY = { nb: "early", sb: "early" } as const;
