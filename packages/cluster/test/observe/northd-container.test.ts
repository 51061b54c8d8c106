/** Whether Kolla's ovn-northd counts as stopped. Scripts stand in for systemctl and docker. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { afterAll, expect, test } from "vitest";
import { parseSite } from "../../src/site/parse.ts";
import { readStoppedNorthd } from "../../src/observe/surroundings/edge/northd-container.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

const FINISHED = "2020-01-02T03:04:05.123456789Z";

async function stoppedSince(unit: string, container: string | undefined, more = {}): Promise<number | undefined> {
  const state = JSON.stringify({ Status: container, FinishedAt: FINISHED });
  for (const [name, text] of Object.entries({
    systemctl: `echo ${unit}`,
    docker: container ? `echo '${state}'` : "false",
  }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  using _path = usePath(`${folder}:${process.env["PATH"]}`);
  const site = parseSite(JSON.stringify({ profile: "kolla", members: [{ name: "m1" }], ...more }), "test");
  return (await readStoppedNorthd(site, site.members[0]!, localRunner(), undefined))?.sinceMs;
}

test.each(["inactive", "failed"])("an exited container whose unit is %s is stopped", async (unit) => {
  expect(await stoppedSince(unit, "exited")).toBe(Date.parse(FINISHED));
});

test.each([
  ["it runs", "active", "running"],
  ["its unit is about to restart it", "activating", "exited"],
  ["it was started without its unit", "inactive", "running"],
  ["Kolla has just recreated it", "inactive", "created"],
  ["it does not exist, or the engine does not answer", "inactive", undefined],
])("a container does not count as stopped if %s", async (_what, unit, container) => {
  expect(await stoppedSince(unit, container)).toBeUndefined();
});

test("a site whose ovn-northd runs elsewhere has no stopped instance", async () => {
  expect(await stoppedSince("inactive", "exited", { layout: { northd: false } })).toBeUndefined();
});
