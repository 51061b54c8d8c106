/** The documented functions of `@ovnha/cluster/core`, with argument checks. */
import { checked, checkedOnFailure } from "../arguments.ts";
import { explainPaste as uncheckedExplainPaste } from "../paste/explain.ts";
import { formatClusterStatus as uncheckedFormatClusterStatus } from "../status/format.ts";
import { parseClusterStatus as uncheckedParseClusterStatus } from "../status/parse.ts";
import { assess as uncheckedAssess } from "../verdict/assess.ts";
import { track as uncheckedTrack } from "../verdict/track.ts";
import { isFrozen as uncheckedIsFrozen } from "../findings/silence.ts";
import { showsStopped as uncheckedShowsStopped } from "../observe/types.ts";
import { databaseName as uncheckedDatabaseName } from "../site/targets.ts";
import * as signatures from "../signatures.ts";

export const assess: typeof uncheckedAssess = /* @__PURE__ */ checked(uncheckedAssess, signatures.assess);
export const explainPaste: typeof uncheckedExplainPaste = /* @__PURE__ */ checked(
  uncheckedExplainPaste,
  signatures.explainPaste,
);
export const formatClusterStatus: typeof uncheckedFormatClusterStatus = /* @__PURE__ */ checkedOnFailure(
  uncheckedFormatClusterStatus,
  signatures.formatClusterStatus,
);
export const parseClusterStatus: typeof uncheckedParseClusterStatus = /* @__PURE__ */ checkedOnFailure(
  uncheckedParseClusterStatus,
  signatures.parseClusterStatus,
);
export const track: typeof uncheckedTrack = /* @__PURE__ */ checked(uncheckedTrack, signatures.track);
export const isFrozen: typeof uncheckedIsFrozen = /* @__PURE__ */ checkedOnFailure(
  uncheckedIsFrozen,
  signatures.isFrozen,
);
export const showsStopped: typeof uncheckedShowsStopped = /* @__PURE__ */ checkedOnFailure(
  uncheckedShowsStopped,
  signatures.showsStopped,
);
export const databaseName: typeof uncheckedDatabaseName = /* @__PURE__ */ checkedOnFailure(
  uncheckedDatabaseName,
  signatures.databaseName,
);
