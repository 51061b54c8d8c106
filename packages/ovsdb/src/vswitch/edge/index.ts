/**
 * A typed client for the `Open_vSwitch` database. Start with `openVSwitch`. This library is not a part of the Open vSwitch
 * project.
 * @module
 */
export { InterfaceError } from "../interface-error.ts";
export { VSwitch } from "../schema.ts";
export { openVSwitch, type VSwitchDatabase } from "./open.ts";
export type { VswitchdOptions } from "./wait.ts";
