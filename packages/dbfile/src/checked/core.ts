/** The documented functions of `@ovnha/dbfile/core`, with argument checks. */
import { checked } from "../arguments.ts";
import { checkContent as uncheckedCheckContent } from "../content/check-content.ts";
import { differences as uncheckedDifferences } from "../history/difference.ts";
import { formatRecord as uncheckedFormatRecord } from "../record/record.ts";
import * as signatures from "../signatures.ts";

export const checkContent: typeof uncheckedCheckContent = /* @__PURE__ */ checked(
  uncheckedCheckContent,
  signatures.checkContent,
);
export const differences: typeof uncheckedDifferences = /* @__PURE__ */ checked(
  uncheckedDifferences,
  signatures.differences,
);
export const formatRecord: typeof uncheckedFormatRecord = /* @__PURE__ */ checked(
  uncheckedFormatRecord,
  signatures.formatRecord,
);
