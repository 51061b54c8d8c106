/** What only the other packages of ovnha need. Users cannot import it. */
export { kubeOvnBlocker } from "./execute/edge/obstacles.ts";
export { releaseClaims } from "./execute/lock/edge/under-way.ts";
export { decideKeeper } from "./keeper/policy.ts";
export { writeHistory } from "./memory/edge/state-files.ts";
export { parseHistory } from "./memory/formats.ts";
export { asideName } from "./plan/places.ts";
export { combinePlans } from "./plan/plan.ts";
export { rehearsalText } from "./plan/render.ts";
export { isByHand } from "./plan/step.ts";
export { isHalfDone } from "./plan/unfinished.ts";
export { ACCEPTABLE } from "./planners/findings.ts";
export { outlineRecovery } from "./planners/recover/plan.ts";
export { withAlternative } from "./planners/restore/edge/alternative.ts";
export { checkAccepted } from "./survey/accepted-warnings.ts";
export { gate, PROGRESS } from "./execute/gate/gate.ts";
export { checkServices } from "./protect/check/edge/check.ts";
export { gateObstacles } from "./examine/gate-obstacles.ts";
export { hasLostData, symptomsOf } from "./examine/outage.ts";
