/** The documented functions of `@ovnha/simulator/core`, with argument checks. */
import { checked } from "../arguments.ts";
import { mermaid as uncheckedMermaid } from "../picture/mermaid.ts";
import { simulatorPage as uncheckedSimulatorPage } from "../picture/simulator-page.ts";
import { storyOf as uncheckedStoryOf } from "../picture/story.ts";
import { timeline as uncheckedTimeline } from "../picture/timeline.ts";
import { liveCluster as uncheckedLiveCluster } from "../plan/live.ts";
import { planWait as uncheckedPlanWait } from "../plan/plan.ts";
import { shrink as uncheckedShrink } from "../replay/shrink.ts";
import {
  causeAt as uncheckedCauseAt,
  causesOf as uncheckedCausesOf,
  outageCauses as uncheckedOutageCauses,
} from "../run/cause.ts";
import { simulate as uncheckedSimulate } from "../run/simulate.ts";
import { scenario as uncheckedScenario } from "../scenario/builder.ts";
import { durationMs as uncheckedDurationMs } from "../scenario/duration.ts";
import { swarm as uncheckedSwarm } from "../search/swarm.ts";
import * as signatures from "../signatures.ts";

export const causeAt: typeof uncheckedCauseAt = /* @__PURE__ */ checked(uncheckedCauseAt, signatures.causeAt);
export const causesOf: typeof uncheckedCausesOf = /* @__PURE__ */ checked(uncheckedCausesOf, signatures.causesOf);
export const durationMs: typeof uncheckedDurationMs = /* @__PURE__ */ checked(
  uncheckedDurationMs,
  signatures.durationMs,
);
export const liveCluster: typeof uncheckedLiveCluster = /* @__PURE__ */ checked(
  uncheckedLiveCluster,
  signatures.liveCluster,
);
export const mermaid: typeof uncheckedMermaid = /* @__PURE__ */ checked(uncheckedMermaid, signatures.mermaid);
export const outageCauses: typeof uncheckedOutageCauses = /* @__PURE__ */ checked(
  uncheckedOutageCauses,
  signatures.outageCauses,
);
export const planWait: typeof uncheckedPlanWait = /* @__PURE__ */ checked(uncheckedPlanWait, signatures.planWait);
export const scenario: typeof uncheckedScenario = /* @__PURE__ */ checked(uncheckedScenario, signatures.scenario);
export const shrink: typeof uncheckedShrink = /* @__PURE__ */ checked(uncheckedShrink, signatures.shrink);
export const simulate: typeof uncheckedSimulate = /* @__PURE__ */ checked(uncheckedSimulate, signatures.simulate);
export const simulatorPage: typeof uncheckedSimulatorPage = /* @__PURE__ */ checked(
  uncheckedSimulatorPage,
  signatures.simulatorPage,
);
export const storyOf: typeof uncheckedStoryOf = /* @__PURE__ */ checked(uncheckedStoryOf, signatures.storyOf);
export const swarm: typeof uncheckedSwarm = /* @__PURE__ */ checked(uncheckedSwarm, signatures.swarm);
export const timeline: typeof uncheckedTimeline = /* @__PURE__ */ checked(uncheckedTimeline, signatures.timeline);
