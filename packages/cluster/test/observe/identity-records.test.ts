/** The disk report with the records beside a database file, which the database user can also write. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CLUSTER_ID } from "@ovnha/testkit/sample-cluster";
import { expect, onTestFinished, test } from "vitest";
import { readHostReport } from "../../src/observe/disk/host-report.ts";
import { REPORT_SCRIPT } from "../../src/observe/disk/host-script.ts";
import { identityRecordPath } from "../../src/observe/disk/identity-records.ts";
import type { IdentityRecords } from "../../src/observe/identity-types.ts";

const RECORD = { version: 1, clusterId: CLUSTER_ID, others: [] };
const TEXT = `${JSON.stringify(RECORD)}\n`;

function reported(create: (path: string) => void): IdentityRecords | undefined {
  const directory = mkdtempSync(join(tmpdir(), "ovnha-records-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "nb.db");
  create(identityRecordPath(file, "site"));
  const report = execFileSync("sh", ["-c", REPORT_SCRIPT, "ovnha", file, "", "", "0", "0"], { encoding: "utf8" });
  return readHostReport(report, file, false).facts.identity;
}

test("a record is reported even if the database file is missing", () => {
  expect(reported((path) => writeFileSync(path, TEXT))).toEqual({ site: RECORD });
});

test.each([
  ["empty", ""],
  ["truncated", TEXT.slice(0, 30)],
  ["too long", " ".repeat(5_000) + TEXT],
  ["followed by other lines", `${TEXT}file none\nend\n`],
])("a record that is %s is ignored", (_what, text) => {
  expect(reported((path) => writeFileSync(path, text))).toBeUndefined();
});

test("a symbolic link is not followed", () => {
  const link = (path: string): void => {
    writeFileSync(`${path}.target`, TEXT);
    symlinkSync(`${path}.target`, path);
  };
  expect(reported(link)).toBeUndefined();
});
