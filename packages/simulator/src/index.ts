/**
 * Simulates the effect of restarts, faults and lost disks on an OVSDB cluster. Start with `scenario` and `simulate`.
 * @module
 */
export * from "./core.ts";
export { findScenario } from "./edge/scenarios.ts";
export { type Exploration, explore, type ExploreOptions } from "./explore/explore.ts";
export { heatMap, type HeatMapOptions } from "./plan/edge/heat-map.ts";
export type { MapQuestion } from "./plan/heat-map.ts";
export { parseScenario } from "./scenario/yaml.ts";
export { sweep, type SweepOptions } from "./search/edge/sweep.ts";
