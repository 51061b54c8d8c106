/** `@ovnha/ovsdb/vswitch`: the database `Open_vSwitch` with its types. It is not a part of the Open vSwitch project. */
export { InterfaceError } from "../interface-error.ts";
export { VSwitch } from "../schema.ts";
export { openVSwitch } from "../../checked/vswitch.ts";
export type { VSwitchDatabase } from "./open.ts";
export type { VswitchdOptions } from "./wait.ts";
