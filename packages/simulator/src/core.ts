/**
 * The parts of the simulator that perform no I/O, and also run in a browser.
 * @module
 */
export type { Agent, AgentAction } from "./agent/agent.ts";
export { mermaid, type MermaidOptions } from "./picture/mermaid.ts";
export { type PageOptions, simulatorPage } from "./picture/simulator-page.ts";
export { storyOf, type StoryOptions } from "./picture/story.ts";
export { timeline } from "./picture/timeline.ts";
export type { HeatMap, MapCell } from "./plan/heat-map.ts";
export { liveCluster, type LiveCluster } from "./plan/live.ts";
export { type PlanQuestion, type PlanVariant, planWait, type RestartAdvice } from "./plan/plan.ts";
export type { Wait } from "./plan/what-if.ts";
export type { PlanWord } from "./plan/word.ts";
export { shrink, type ShrinkOptions, type Shrunk } from "./replay/shrink.ts";
export type { SimulateOptions } from "./run/run.ts";
export { simulate } from "./run/simulate.ts";
export type { Run } from "./run/trace.ts";
export { scenario, type ScenarioBuilder } from "./scenario/builder.ts";
export { ScenarioError } from "./scenario/error.ts";
export type { Scenario } from "./scenario/scenario.ts";
export type { StopHow, VerdictWord } from "./scenario/types.ts";
export { type Smallest, swarm, type SwarmOptions, type SwarmResult } from "./search/swarm.ts";
export type { Sweep } from "./search/sweep.ts";
export type { StepAction } from "./verbs/table.ts";
