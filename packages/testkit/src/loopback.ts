/** `@ovnha/testkit/loopback`: real clusters of both databases with a site file, and their faults. */
export { writesOn } from "./loopback/content.ts";
export { canMake, cutLink, fault, type FaultName, foundingDisaster, repair, slowDisk } from "./loopback/faults.ts";
export { type Loopback, type LoopbackOptions, startLoopback } from "./loopback/loopback.ts";
export { ovnha } from "./loopback/ovnha.ts";
export { ovnhaProgram } from "./ovnha-program.ts";
export { LoopbackServer } from "./loopback/server.ts";
export { complaintsAbout, stateOf } from "./loopback/state.ts";
export { ALARMS, commandOf, monitorLab } from "./loopback/monitored.ts";
