/**
 * Represents the content of database files as data, without using the file system.
 * @module
 */
export { checkContent, type ContentFault } from "./content/check-content.ts";
export { DbFileError, type DbFileErrorCode, type DbFileErrorFields } from "./error.ts";
export { differences, type RowDifference } from "./history/difference.ts";
export { formatRecord, type Magic } from "./record/record.ts";
export type { DatabaseContent } from "./rows/database-content.ts";
export type { TableRows } from "./rows/table-rows.ts";
