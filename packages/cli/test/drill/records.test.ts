/** The records of drills in the state folder of a site. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster";
import type { DrillRecord } from "@ovnha/operations/watch";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { stateFolder } from "../../src/cluster/memory.ts";
import { keepDrill, lastDrill, readDrills } from "../../src/drill/records.ts";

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
  await keepDrill(site, environment, drillAt(60, 900, 20));
  await keepDrill(site, environment, { atMs: 61, outcome: "refused", pauses: [] });
  expect(await readDrills(site, environment)).toEqual([...drills.slice(1), drillAt(60, 900, 20)]);
  expect(await lastDrill(site, environment)).toEqual({
    atMs: 60,
    outcome: "passed",
    pausesMs: { OVN_Northbound: 900 },
  });
});

test("a file that is missing or damaged has no drill, and the next drill replaces it", async () => {
  expect(await lastDrill(site, { XDG_STATE_HOME: temporaryFolder() })).toBeUndefined();
  const environment = withFile('{"version":1,"drills":[{"atMs":"yesterday"}]}');
  expect(await lastDrill(site, environment)).toBeUndefined();
  await keepDrill(site, environment, drillAt(1, 5));
  expect(await readDrills(site, environment)).toEqual([drillAt(1, 5)]);
});
