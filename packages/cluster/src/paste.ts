/** `@ovnha/cluster/paste`: explains the statuses and logs in files, folders and archives. */
export { readPastes } from "./paste/edge/read-pastes.ts";
export { explainPaste } from "./paste/explain.ts";
export type { PasteReport } from "./paste/types.ts";
