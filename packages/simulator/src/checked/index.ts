/** The documented functions of `@ovnha/simulator`, with argument checks. */
import { checked } from "../arguments.ts";
import { findScenario as uncheckedFindScenario } from "../edge/scenarios.ts";
import { explore as uncheckedExplore } from "../explore/explore.ts";
import { heatMap as uncheckedHeatMap } from "../plan/edge/heat-map.ts";
import { parseScenario as uncheckedParseScenario } from "../scenario/yaml.ts";
import { sweep as uncheckedSweep } from "../search/edge/sweep.ts";
import * as signatures from "../signatures.ts";

export const explore: typeof uncheckedExplore = /* @__PURE__ */ checked(uncheckedExplore, signatures.explore);
export const findScenario: typeof uncheckedFindScenario = /* @__PURE__ */ checked(
  uncheckedFindScenario,
  signatures.findScenario,
);
export const heatMap: typeof uncheckedHeatMap = /* @__PURE__ */ checked(uncheckedHeatMap, signatures.heatMap);
export const parseScenario: typeof uncheckedParseScenario = /* @__PURE__ */ checked(
  uncheckedParseScenario,
  signatures.parseScenario,
);
export const sweep: typeof uncheckedSweep = /* @__PURE__ */ checked(uncheckedSweep, signatures.sweep);
