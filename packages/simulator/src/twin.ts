/**
 * Runs a scenario on real, local ovsdb-server processes, and compares the result with the simulation.
 * @module
 */
export { ovsVersion } from "./twin/edge/commands.ts";
export { compare, type Comparison, simulated } from "./twin/edge/compare.ts";
export { type Interruption, tellInterruption } from "./twin/edge/diary.ts";
export { whyNot } from "./twin/edge/possible.ts";
export { type RealRun, runReal } from "./twin/edge/run.ts";
