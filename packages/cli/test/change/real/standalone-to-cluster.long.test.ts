/** Follows "Convert a standalone database to a cluster" in the manual on real servers. */
import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { startNorthd, startOvn } from "../../reports/support.ts";
import { expectRun, expectTranslation, expectWritesKept, startWriter } from "./under-load.ts";

test.skipIf(realOvs() === "skip")("the procedure loses no write on a site in use", { timeout: 300_000 }, async () => {
  const lab = await startOvn();
  for (const server of lab.keys.flatMap((key) => lab.servers(key))) {
    await server.kill();
    rmSync(server.file);
    rmSync(server.log);
  }
  const standalone = lab.keys.map((key) => lab.server("m1", key));
  for (const server of standalone) {
    await runCommand("ovsdb-tool", ["create", server.file, server.schema]);
    await server.join();
  }
  startNorthd(lab, "m1");
  const writer = startWriter(lab.server("m1"), "client");
  await expectTranslation(lab, "standalone");
  expect(await expectRun(lab, "join m2 --yes", 1)).toContain("maintenance.md");
  expect(await expectRun(lab, "recover --yes", 1)).toContain("maintenance.md");

  const copies: string[] = [];
  for (const server of standalone) {
    await server.service("stop");
    const copy = join(lab.folder, `${server.key}.db`);
    copyFileSync(server.file, copy);
    copies.push(copy);
  }
  expect(writer.acknowledged).not.toEqual([]);
  await expectRun(lab, `restore ${copies.join(" ")} --yes`, 0);

  await expectTranslation(lab, "clustered");
  await expectWritesKept(lab, [writer]);
  await expectRun(lab, "status", 0);
});
