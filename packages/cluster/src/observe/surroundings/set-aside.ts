/** Acknowledged writes that a keeper has taken out of service together with a newly bootstrapped Northbound cluster. */

export interface SetAsideWrites {
  /** The ID of the discarded cluster. */
  readonly clusterId: string;
  /** The rows that clients had written to it. */
  readonly rows: number;
  /** The member and the path of the file that has them. */
  readonly member: string;
  readonly path: string;
  /** When the file was set aside, in ms since 1970. */
  readonly atMs: number;
}

/** Returns a sentence, without a full stop, that says how many rows are missing and where they are. */
export function describeSetAside({ rows, member, path }: SetAsideWrites): string {
  const [count, verb] = rows === 1 ? ["1 row", "is"] : [`${rows} rows`, "are"];
  return `${count} that clients wrote to a discarded Northbound cluster ${verb} saved in ${member}:${path} (resynchronize Neutron or the network controller to recreate the data)`;
}
