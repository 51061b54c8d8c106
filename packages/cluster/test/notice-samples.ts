/** Sample facts for the tests of notices. */
import { AT_MS } from "@ovnha/testkit/sample-cluster";
import type { MassDeletion, NoticeFacts, SettingChange } from "../src/core.ts";

const SETTING: SettingChange = { database: "d", atMs: AT_MS, changes: ["SSL deleted"], comment: undefined };

export const DELETION: MassDeletion = {
  tables: [{ table: "ACL", deleted: 24, before: 24 }],
  transactions: 1,
  comment: "gc",
  selection: { sinceMs: AT_MS, untilMs: AT_MS, tables: undefined, client: "gc", from: undefined },
};

export const FREEZE = { name: "ovnha-freeze-a", keepsAway: "controllers" } as const;
const CELL = { database: "d", table: "t", uuid: "u", column: "c" };
export const REWRITTEN = { ...CELL, changes: 200, spanMs: 9_000, writers: [], values: [] };

export const CHANGES: [string, Partial<NoticeFacts>][] = [
  ["info mass-deletion", { changes: { deletions: [DELETION], settings: [{ ...SETTING, atMs: AT_MS - 86_400_000 }] } }],
  ["info chassis-deleted", { changes: { chassisDeletions: [DELETION] } }],
  ["info settings-changed", { changes: { deletions: [], settings: [SETTING] } }],
];
