import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { explainPaste, readPastes } from "../../src/index.ts";
import { STATUSES } from "./samples.ts";

test.each([100, 3_000, 10_000])("a truncated tar.gz is read up to the cut in a log of %i lines", async (length) => {
  const directory = mkdtempSync(join(tmpdir(), "ovnha-truncated-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const lines = Array.from({ length }, (_, index) => {
    const incompressible = createHash("sha1").update(String(index)).digest("hex");
    return `2026-03-02T11:00:10.000Z|${10_000 + index}|raft|INFO|${incompressible}\n`;
  });
  writeFileSync(join(directory, "status.txt"), STATUSES[0] ?? "");
  writeFileSync(join(directory, "nb.log"), lines.join(""));
  const path = join(directory, "report.tar.gz");
  writeFileSync(path, execFileSync("tar", ["-czf", "-", "-C", directory, "status.txt", "nb.log"]).subarray(0, -300));

  const { texts, unread } = await readPastes([path]);
  expect(unread).toHaveLength(1);
  expect(explainPaste(texts.slice(0, 1)).statuses).toHaveLength(1);
  expect(texts[1]?.text.includes(lines.at(-20) ?? "missing")).toBe(true);
});
