/** A restore that was begun for a lost cluster, and is resumed when that cluster works again. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createCluster, joinCluster } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { findProfile, HERE, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import {
  execute,
  type ExecuteOptions,
  planRestore,
  readSource,
  type RestorePlan,
  surveyRestore,
} from "../../src/index.ts";
import type { RestoreFacts } from "../../src/survey/facts.ts";
import type { RestoreOptions } from "../../src/planners/restore/options.ts";
import { fakeRunner, makeWorld } from "../support/fake-host.ts";
import { makeMember } from "../support/scene.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const SCHEMA = { name: "OVN_Northbound", version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } };
const ROW = { table: "T", uuid: "a0000000-0000-4000-8000-000000000000", columns: { n: 7 } };
const NAMES = ["a", "b", "c"] as const;
const address = (index: number): string => `tcp:10.0.0.${index}:6643`;

/** Three members that are stopped. */
async function makeScene(name: string) {
  const home = join(folder, name);
  const world = makeWorld();
  const runners = Object.fromEntries([HERE, ...NAMES].map((name) => [name, fakeRunner(world, name)]));
  const base = findProfile("debian");
  const members: SiteMember[] = [];
  for (const [index, name] of NAMES.entries()) {
    const path = join(home, name, "db");
    mkdirSync(join(home, name), { recursive: true });
    if (index === 0) await createCluster({ path, schema: SCHEMA, localAddress: address(0), rows: [ROW] });
    else await joinCluster({ path, name: SCHEMA.name, localAddress: address(index), remotes: [address(0)] });
    const nb = {
      ...base.databases.nb,
      file: path,
      companions: [],
      clientSocket: `${path}.sock`,
      stop: [["service", "stop", path] as const],
      start: [["service", "start", path] as const],
    };
    members.push(makeMember(name, { addresses: { nb: address(index) }, databases: { nb, sb: nb }, serves: ["nb"] }));
  }
  const profile = { ...base, clients: [] };
  const site: Site = {
    source: "test",
    profile,
    members,
    here: { kind: "local" },
    identity: join(home, "identity.json"),
  };
  const files = members.map(({ databases }) => databases.nb.file);
  const start = async (): Promise<void> => {
    for (const [index, name] of NAMES.entries()) await runners[name]?.run("service", ["start", files[index] ?? ""]);
  };
  const workFolder = join(home, "work");
  const plan = async (options: RestoreOptions = {}, more: Partial<RestoreFacts> = {}): Promise<RestorePlan> => {
    const sources = [await readSource(files[0] ?? "")];
    const facts = await surveyRestore(site, { runners, sources, workFolder });
    return planRestore(site, { ...facts, ...more }, options);
  };
  const options: ExecuteOptions = { site, runners, lock: { signal: new AbortController().signal } };
  return { world, options, start, plan, bytes: () => files.map((file) => readFileSync(file)) };
}

test.each(["convert.nb", "stop"])(
  "what it has written since is not taken away: interrupted after %s",
  async (interrupted) => {
    const { world, options, start, plan: makePlan, bytes } = await makeScene(interrupted);
    const before = bytes();
    const plan = await makePlan();
    // Where OVN is installed, its schema may be newer than the one of the test.
    expect(plan.blockers).toEqual([]);

    const stop = new AbortController();
    const begun = execute(plan, {
      ...options,
      signal: stop.signal,
      onProgress: (progress) => {
        if (progress.type === "done" && progress.step.id === interrupted) stop.abort();
      },
    });
    await expect(begun).rejects.toMatchObject({ code: "ABORTED" });
    await start();

    expect(await execute(plan, options)).toMatchObject({
      outcome: "stopped",
      reason: expect.stringContaining("OVN_Northbound is working (3 of 3 members are connected"),
      remedy: expect.stringMatching(/^leave the servers running, and undo/),
    });
    expect([bytes(), world.running.size]).toEqual([before, 3]);
    expect(await execute(plan, { ...options, undo: true })).toMatchObject({ outcome: "undone" });
    expect([bytes(), world.running.size]).toEqual([before, 3]);
  },
);

test("a cluster that works may be replaced for a day after the operator accepted it, and not later", async () => {
  const { world, options, start, plan, bytes } = await makeScene("accepted");
  await start();
  const before = bytes();
  const old = await plan({ accept: ["STILL_ALIVE"] }, { atMs: Date.now() - 25 * 3_600_000 });
  expect(await execute(old, options)).toMatchObject({ outcome: "stopped", step: "stop" });
  expect([bytes(), world.running.size]).toEqual([before, 3]);
  expect(await execute(old, { ...options, undo: true })).toMatchObject({ outcome: "undone" });
});
