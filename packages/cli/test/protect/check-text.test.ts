/** The screen of `ovnha protect --check`. */
import type { ProtectionCheck } from "@ovnha/operations";
import { expect, test } from "vitest";
import { checkText } from "../../src/report/protection.ts";

const PROTECTED: ProtectionCheck = {
  state: "protected",
  parts: [{ name: "keeper", state: "working", text: "" }],
  backups: { host: "m1", isOnMember: true, lossMs: 1_000, historyMs: 1_000 },
  repair: { wouldRestore: true, reasons: [], isBlocked: false },
  unprotected: [],
};

test("the headline says if the only backups are on a member", () => {
  const text = checkText({ ...PROTECTED, warnings: [{ code: "backups-on-member", text: "Add a bucket." }] });
  expect(text).toMatch(/^Protected: .*the only backups are on a member\.\n/);
  expect(text).toContain("Warnings:\n  Add a bucket.\n");
});

test("the headline says if alerts are not delivered", () => {
  const text = checkText({ ...PROTECTED, state: "unprotected", warnings: [{ code: "alerts-undelivered", text: "" }] });
  expect(text).toMatch(/^NOT PROTECTED: .*alerts are not being delivered\.\n/);
});

test("a site that would not heal is not called protected, and is told why", () => {
  const repair = { wouldRestore: false, reasons: ["keeper.may lacks heal"], isBlocked: false };
  const text = checkText({ ...PROTECTED, state: "partial", repair });
  expect(text).not.toMatch(/protected/i);
  expect(text).toContain("would not restore the site: keeper.may lacks heal.");
  expect(text).toMatch(/allow heal in keeper.may.*`ovnha protect`/);
});

test("the history is none only if no backup is left", () => {
  const replaced = { ...PROTECTED, state: "unprotected", backups: "none" } as const;
  const storedBackups = [{ host: "m1", database: "OVN_Northbound", historyMs: 50_000, ageMs: 20_000 }];
  expect(checkText(replaced)).toContain("History: none.\n");
  expect(checkText({ ...replaced, storedBackups })).toMatch(
    /History: .*\n {2}OVN_Northbound on m1: from 50 s to 20 s ago/,
  );
  const parts = [{ name: "offsite", state: "failing", text: "" }] as const;
  expect(checkText({ ...replaced, parts })).toContain("History: no local backups. The off-site copy may have some.\n");
});

test("the daily restore limit is shown with its end and a remedy", () => {
  const repair = { wouldRestore: false, reasons: ["limit"], isBlocked: true, blockedForMs: 5 * 3_600_000 };
  const text = checkText({ ...PROTECTED, state: "unprotected", repair });
  expect(text).toMatch(/^NOT PROTECTED: everything works, but .* 5(\.0)? h\.\n/);
  expect(text).toContain("`ovnha recover`");
});
