/** Faults that another command has judged, each with the notice that repeats it. */
import { AT_MS } from "@ovnha/testkit/sample-cluster";
import type { NoticeFacts } from "../src/core.ts";

const directoryWith = (code: string, blocksWrites = false) => ({
  directories: [
    { member: "m0", path: "/db", blocksWrites, warnings: [{ code, message: "/db is unfit", remedy: "fix it" }] },
  ],
});

const last = { atMs: AT_MS, rows: 1, durableRows: 1, bytes: 1 };
const backup = { database: "OVN_Northbound", ageMaxMs: 86_400_000, last, earlier: [] };

export const FAULTS_OF_OTHER_COMMANDS: readonly [string, Partial<NoticeFacts>][] = [
  ["warning backup-failed", { backups: [{ ...backup, failed: { path: "/b/nb.db", losses: [] } }] }],
  ["warning backup-blocked", { backups: [backup], backupDisk: { freeBytes: 0, isReadOnly: false } }],
  ["info backup-blocked", { backups: [backup], backupDisk: { freeBytes: 9, isReadOnly: true } }],
  ["warning storage-volatile", { directories: [{ member: "m0", path: "/db", volatileType: "tmpfs", warnings: [] }] }],
  ["info directory-unfit", directoryWith("MODE")],
  ["info directory-unfit", directoryWith("READ_ONLY")],
  ["warning directory-unfit", directoryWith("READ_ONLY", true)],
  ["info restart-unsafe", { restartObstacles: [{ text: "the versions differ", losesData: false }] }],
  ["warning restart-unsafe", { restartObstacles: [{ text: "no volume", losesData: true }] }],
];
