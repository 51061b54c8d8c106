/** What a keeper leaves behind when it is stopped. */
import { readFileSync, writeFileSync } from "node:fs";
import { fault, startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";
import { startKeeper } from "../support.ts";

test("doctor asks for a person only while the keeper that needs one runs", { timeout: 300_000 }, async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  writeFileSync(lab.path, JSON.stringify({ ...site, keeper: { evidenceSeconds: 5 } }));
  const doctor = async (): Promise<string> =>
    (await runWith({ environment: lab.environment }, "doctor", "--json", "--site", lab.path)).out;
  for (const member of ["m2", "m3"]) await fault(lab, "wiped", member);
  {
    await using keeper = startKeeper(lab.path, { ...lab.environment });
    await keeper.until("needs-person");
    expect(await doctor()).toContain("keeper-needs-person");
  }
  expect(await doctor()).not.toContain("keeper-needs-person");
});
