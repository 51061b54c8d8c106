/** `@ovnha/testkit/lab`: real clusters of both databases with a site file, and their faults. */
export { writesOn } from "./lab/content.ts";
export { canMake, cutLink, fault, type FaultName, foundingDisaster, repair, slowDisk } from "./lab/faults.ts";
export { type Lab, type LabOptions, startLab } from "./lab/lab.ts";
export { ovnha, ovnhaProgram } from "./lab/ovnha.ts";
export { LabServer } from "./lab/server.ts";
export { complaintsAbout, stateOf } from "./lab/state.ts";
export { ALARMS, commandOf, monitorLab } from "./lab/monitored.ts";
