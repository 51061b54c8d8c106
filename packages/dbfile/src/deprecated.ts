/** Deprecated aliases for what `@ovnha/dbfile` exported in the first build of 0.1.0. packages/cli/UPGRADING.md lists the removed exports. */

export * from "./deprecated-core.ts";
export type {
  /** @deprecated Use `FileFinding`. */ FileFinding as Finding,
  /** @deprecated Use `FileFindingCode`. */ FileFindingCode as FindingCode,
  /** @deprecated It is internal now. */ Severity,
  /** @deprecated It is internal now. */ ToolVerdict,
} from "./check/finding.ts";
export type {
  /** @deprecated It is internal now. */ FromFile,
  /** @deprecated It is internal now. */ RowSource,
} from "./content/content.ts";
export type { /** @deprecated It is internal now. */ MemberOptions } from "./create/edge/create.ts";
export type { /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ DbFileErrorFields } from "./error.ts";
export type { /** @deprecated Use `OpenFileOptions`. */ OpenFileOptions as OpenOptions } from "./file/edge/db-file.ts";
export {
  /** @deprecated It is internal now. */ openReadableFile,
  /** @deprecated It is internal now. */ sha1Hex,
  /** @deprecated It is internal now. */ type ReadableFile,
} from "./file/edge/file.ts";
export type { /** @deprecated It is internal now. */ LockState } from "./file/edge/lock.ts";
export { /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ differences } from "./history/difference.ts";
export {
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ formatRecord,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ formatRecordHeader,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ parseRecordHeader,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ type Magic,
  /** @deprecated Import it from `@ovnha/ovsdb/dbfile/core`. */ type RecordPlace,
} from "./record/record.ts";
