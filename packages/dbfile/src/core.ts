/**
 * Represents the content of database files as data, without using the file system.
 * @module
 */
export { withoutEphemeral } from "./content/content.ts";
export { checkContent, differences, formatRecord } from "./checked/core.ts";
export type { ContentFault } from "./content/check-content.ts";
export { appliesSchemaChanges } from "./convert/tool-versions.ts";
export { DbFileError, type DbFileErrorCode, type DbFileErrorFields } from "./error.ts";
export type { FoundDatabase } from "./form/found.ts";
export type { RowDifference, TableDifference } from "./history/difference.ts";
export { type Damage, formatRecordHeader, type Magic, parseRecordHeader, type RecordPlace } from "./record/record.ts";
export { DatabaseContent } from "./rows/database-content.ts";
export { TableRows } from "./rows/table-rows.ts";

// For the other packages of this project.
export { transactionAnnotations, transactionEnd } from "./record/annotations.ts";
export * from "./deprecated-core.ts";
