/** `@ovnha/testkit/loopback`: plain servers of both databases with a site file, for tests that run ovnha's code in their own process. */
export { writesOn } from "./loopback/content.ts";
export { canMake, fault, type FaultName, foundingDisaster } from "./loopback/faults.ts";
export { emptyLoopback, type Loopback, type LoopbackOptions, startLoopback } from "./loopback/loopback.ts";
export { ovnha } from "./loopback/ovnha.ts";
export { LoopbackServer } from "./loopback/server.ts";
export { ovnhaProgram } from "./ovnha-program.ts";
