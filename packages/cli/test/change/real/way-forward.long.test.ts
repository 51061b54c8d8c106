/** The facts that `recover` collects only for the operator. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";

test.skipIf(realOvs() === "skip")(
  "recover lists the rows that a refill lacks, and names an interconnection database that is down",
  { timeout: 180_000 },
  async () => {
    await using lab = await startLoopback({ members: 1, databases: ["nb"], switches: 0 });
    const ovnha = (...args: string[]) => runWith({ environment: lab.environment }, ...args, "--site", lab.path);
    const server = lab.server("m1");
    const shared = Array.from({ length: 20 }, (_, index) => `shared${index}`);
    const fill = (own: string) =>
      server.transact([...shared, own].map((name) => ({ op: "insert", table: "Logical_Switch", row: { name } })));
    const site = { ...JSON.parse(readFileSync(lab.path, "utf8")), backups: join(lab.folder, "backups") };
    writeFileSync(lab.path, JSON.stringify(site));
    await fill("handmade");
    expect(await ovnha("backup", "take", "--into", site.backups)).toMatchObject({ code: 0 });
    await ovnha("status");

    await server.kill();
    rmSync(server.file);
    await server.join();
    await fill("newer");
    site.members[0].databases = { OVN_IC_Northbound: { control: join(lab.folder, "ic.ctl") } };
    writeFileSync(lab.path, JSON.stringify(site));

    const { code, out } = await ovnha("recover", "--yes");
    expect(out).toMatch(/Keep A\. You lose 1 row of B:\n +Logical_Switch newer\n/);
    expect(out).toMatch(/Keep B\. You lose \d+ rows? of A:\n.*Logical_Switch handmade\n/);
    expect(out).toContain("OVN_IC_Northbound needs a manual repair");
    expect(code).toBe(1);
  },
);
