/** The documented functions of `@ovnha/dbfile/stream`, with argument checks. */
import { checked } from "../arguments.ts";
import { createClusterFiles as uncheckedCreateClusterFiles } from "../create/edge/cluster-files.ts";
import { flatten as uncheckedFlatten } from "../create/edge/flatten.ts";
import { compareRows as uncheckedCompareRows } from "../history/edge/compare-rows.ts";
import { findRows as uncheckedFindRows } from "../history/edge/history.ts";
import { changedRows as uncheckedChangedRows, listRows as uncheckedListRows } from "../history/edge/stream-rows.ts";
import { schemaOf as uncheckedSchemaOf } from "../inspect/edge/inspect.ts";
import { countRows as uncheckedCountRows } from "../replay/edge/read-rows.ts";
import * as signatures from "../signatures.ts";

export const changedRows: typeof uncheckedChangedRows = /* @__PURE__ */ checked(
  uncheckedChangedRows,
  signatures.changedRows,
);
export const compareRows: typeof uncheckedCompareRows = /* @__PURE__ */ checked(
  uncheckedCompareRows,
  signatures.compareRows,
);
export const countRows: typeof uncheckedCountRows = /* @__PURE__ */ checked(uncheckedCountRows, signatures.countRows);
export const createClusterFiles: typeof uncheckedCreateClusterFiles = /* @__PURE__ */ checked(
  uncheckedCreateClusterFiles,
  signatures.createClusterFiles,
);
export const findRows: typeof uncheckedFindRows = /* @__PURE__ */ checked(uncheckedFindRows, signatures.findRows);
export const flatten: typeof uncheckedFlatten = /* @__PURE__ */ checked(uncheckedFlatten, signatures.flatten);
export const listRows: typeof uncheckedListRows = /* @__PURE__ */ checked(uncheckedListRows, signatures.listRows);
export const schemaOf: typeof uncheckedSchemaOf = /* @__PURE__ */ checked(uncheckedSchemaOf, signatures.schemaOf);
