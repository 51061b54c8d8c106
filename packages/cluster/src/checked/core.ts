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

export const assess: typeof uncheckedAssess = checked(uncheckedAssess, signatures.assess);
export const explainPaste: typeof uncheckedExplainPaste = checked(uncheckedExplainPaste, signatures.explainPaste);
export const formatClusterStatus: typeof uncheckedFormatClusterStatus = checkedOnFailure(
  uncheckedFormatClusterStatus,
  signatures.formatClusterStatus,
);
export const parseClusterStatus: typeof uncheckedParseClusterStatus = checkedOnFailure(
  uncheckedParseClusterStatus,
  signatures.parseClusterStatus,
);
export const track: typeof uncheckedTrack = checked(uncheckedTrack, signatures.track);
export const isFrozen: typeof uncheckedIsFrozen = checkedOnFailure(uncheckedIsFrozen, signatures.isFrozen);
export const showsStopped: typeof uncheckedShowsStopped = checkedOnFailure(
  uncheckedShowsStopped,
  signatures.showsStopped,
);
export const databaseName: typeof uncheckedDatabaseName = checkedOnFailure(
  uncheckedDatabaseName,
  signatures.databaseName,
);
