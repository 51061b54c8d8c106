/** `@ovnha/cluster/paste`: explains the statuses and logs in files, folders and archives. */
export { readPastes } from "./checked/paste.ts";
export { explainPaste } from "./checked/core.ts";
export type { PasteReport } from "./paste/types.ts";
