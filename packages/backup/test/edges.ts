/** The modules through which the backups read servers and files, and the code above them. The history property of `operations` fakes the reads. */
export { findLosses } from "../src/catalogue/backup-losses.ts";
export * as catalogue from "../src/catalogue/edge/read.ts";
export * as notes from "../src/store/edge/cluster-notes.ts";
export { findLabel } from "../src/take/edge/label.ts";
export * as liveNames from "../src/take/edge/live-names.ts";
export * as servedData from "../src/take/edge/served-data.ts";
