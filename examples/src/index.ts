/**
 * `@ovnha/ovsdb/examples`: starts the temporary servers that the examples use, so that each example runs as a single file.
 * It is not part of the stable API. To test your own code, use `@ovnha/ovsdb/server`.
 */
export { exampleName, inFolder, inLab, type Lab, WAIT_MS, WRITES_ONE_SWITCH } from "./lab.ts";
export { OVNHA_COMMAND, ovnha } from "./ovnha.ts";
export { startOwnSwitch } from "./own-switch.ts";
export { Writer } from "./writer.ts";
