/** The records of drills in the state folder of a site. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import type { DrillRecord } from "@ovnha/operations";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { SiteMemory, stateFolder } from "../../src/index.ts";
import { lastDrill } from "../../src/memory/drill-record.ts";

const memoryAt = (site: Site, environment: NodeJS.ProcessEnv) => new SiteMemory(site, stateFolder(site, environment));

const site = parseSite("members: [{ name: a }]", "/drilled.yaml");

function drillAt(atMs: number, ...pausesMs: readonly number[]): DrillRecord {
  const about = { database: "OVN_Northbound", fault: "hand-over", member: "a", readMs: 1_000 } as const;
  return { atMs, outcome: "passed", pauses: pausesMs.map((writeMs) => ({ ...about, writeMs })) };
}

function withFile(text: string): Record<string, string> {
  const environment = { XDG_STATE_HOME: temporaryFolder() };
  mkdirSync(stateFolder(site, environment), { recursive: true, mode: 0o700 });
  writeFileSync(join(stateFolder(site, environment), "last-drills.json"), text);
  return environment;
}

test("keeps the newest 60 records, and reports the longest pause of the last one", async () => {
  const drills = Array.from({ length: 60 }, (_, atMs) => drillAt(atMs, 5));
  const environment = withFile(JSON.stringify({ version: 1, drills }));
  await memoryAt(site, environment).recordDrill(drillAt(60, 900, 20));
  await memoryAt(site, environment).recordDrill({ atMs: 61, outcome: "refused", pauses: [] });
  expect(await memoryAt(site, environment).drills()).toEqual([...drills.slice(1), drillAt(60, 900, 20)]);
  expect(lastDrill(await memoryAt(site, environment).drills())).toEqual({
    atMs: 60,
    outcome: "passed",
    pausesMs: { OVN_Northbound: 900 },
  });
});

test("a file that is missing or damaged has no drill, and the next drill replaces it", async () => {
  expect(lastDrill(await memoryAt(site, { XDG_STATE_HOME: temporaryFolder() }).drills())).toBeUndefined();
  const environment = withFile('{"version":1,"drills":[{"atMs":"yesterday"}]}');
  expect(lastDrill(await memoryAt(site, environment).drills())).toBeUndefined();
  await memoryAt(site, environment).recordDrill(drillAt(1, 5));
  expect(await memoryAt(site, environment).drills()).toEqual([drillAt(1, 5)]);
});
