/** What a restore leaves on the disks, and what its undo proves and prints. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")("a restore names unused copies, and its undo waits for a write", async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  const [backups, work] = [join(lab.folder, "backups"), join(lab.folder, "work")];
  const { members } = JSON.parse(readFileSync(lab.path, "utf8"));
  const unused = join(dirname(members[1].nb.file), "ovnha-restore-0badf00d", "ready");
  mkdirSync(unused, { recursive: true });
  writeFileSync(join(unused, "ovnnb_db.db"), "sent by a plan that was given up");
  expect(await ovnha(lab, ["backup", "take", "--into", backups])).toMatchObject({ code: 0 });

  const restored = await ovnha(lab, ["restore", backups, "--work", work, "--yes", "--accept", "still-alive"]);
  expect(restored.code, restored.output).toBe(0);
  expect(restored.output).toContain(`m2: ${unused}\n`);
  expect(readdirSync(unused)).toEqual(["ovnnb_db.db"]);
  expect(readdirSync(work).filter((name) => name.endsWith(".db"))).toEqual(["nb.standalone.db"]);

  const { code, output } = await ovnha(lab, ["restore", "--undo", work, "--yes", "--accept", "lose-writes"]);
  const rows = await Promise.all(lab.servers("nb").map((server) => server.row()));
  expect(code, output).toBe(0);
  expect(rows.some((row) => row?.leader === true && row.connected)).toBe(true);
  expect(output).toMatch(/OVN_Northbound is working again\nUndone/);
  expect(output).not.toMatch(/moved \S+ to /);
  expect(output.split("\n").length).toBeLessThan(30);
});
