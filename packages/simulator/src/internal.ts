/** What only the other packages of ovnha need. Users cannot import it. */
export * from "./internal-core.ts";
export { shippedFiles, shippedScenarios } from "./edge/scenarios.ts";
export { serveSweep } from "./edge/serve-sweep.ts";
