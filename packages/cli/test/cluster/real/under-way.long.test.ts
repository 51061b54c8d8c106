/** What the commands print while the operation of another operator has stopped all servers. */
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { otherOperation } from "../../support/other-operation.ts";
import { run } from "../../support/terminal.ts";

test("status, doctor and recover name a running restore, and give no advice against it", async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  for (const server of lab.servers("nb")) await server.kill();
  using _other = otherOperation(lab.server("m2").file);
  for (const command of [["status"], ["doctor", "--samples", "1"], ["recover", "--dry-run"]]) {
    const { out, err } = await run(...command, "--site", lab.path);
    const text = `${out}${err}`.replace(/\s+/g, " ");
    expect(text).toContain('in progress (restore, started by "ann@elsewhere');
    expect(text).not.toMatch(/ovnha recover|→ [A-Z]/);
  }
});
