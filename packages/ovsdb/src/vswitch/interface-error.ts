import { OvsdbError } from "../error/index.ts";
import type { RowOf } from "../schema/row-types.ts";
import type { VSwitch } from "./schema.ts";

/** ovs-vswitchd has applied the configuration, but could not set up these interfaces. Their rows stay in the database. */
export class InterfaceError extends OvsdbError {
  override readonly name: string = "InterfaceError";
  /** The reason for each interface, by its name. It is the column `error`, if ovs-vswitchd has filled it. */
  readonly failures: ReadonlyMap<string, string>;

  constructor(failures: ReadonlyMap<string, string>) {
    const list = [...failures].map(([name, reason]) => `${JSON.stringify(name)}: ${reason}`).join("; ");
    const remedy = "Check the ovs-vswitchd log, and correct or remove the port";
    super("INTERFACE", `ovs-vswitchd could not set up ${list}. ${remedy}`, { origin: "remote", table: "Interface" });
    this.failures = failures;
  }
}

/** Returns why an interface does not work, or undefined if it does. As for `ovs-vsctl`, its OpenFlow port decides. */
export function failureOf(row: RowOf<VSwitch, "Interface", "ofport" | "error"> | undefined): string | undefined {
  if (row === undefined) return "the table Interface has no row of this name";
  if (row.ofport !== undefined && row.ofport !== -1n) return undefined;
  return row.error || "it has no OpenFlow port";
}
