/** The part of `internal.ts` that performs no I/O, and also runs in a browser. */
export { withoutEphemeral } from "./content/content.ts";
export { appliesSchemaChanges } from "./convert/tool-versions.ts";
export type { FoundDatabase } from "./form/found.ts";
export type { Inspection } from "./inspect/inspect.ts";
export { transactionAnnotations, transactionEnd } from "./record/annotations.ts";
export { formatRecordHeader, parseRecordHeader } from "./record/record.ts";
