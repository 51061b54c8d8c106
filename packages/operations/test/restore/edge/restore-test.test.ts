/** A restore test proves something only if it serves the file that a restore of the same source would write. */
import { copyFileSync, mkdirSync, readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { rehearse, takeBackup } from "@ovnha/backup";
import { type ClusterInspection, createCluster, createStandalone, inspect, openDbFile } from "@ovnha/dbfile";
import { temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { serverPath } from "@ovnha/testkit/server-path";
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { convertSource, makeMemberFiles } from "../../../src/execute/edge/content.ts";
import { planRestore } from "../../../src/index.ts";
import { readSource } from "../../../src/survey/edge/source.ts";
import { makeFacts, makeSite } from "../../support/scene.ts";

const database = "OVN_Northbound";
const content = {
  schema: { name: database, version: "7.0.0", tables: { Logical_Switch: { columns: { name: { type: "string" } } } } },
  rows: [{ table: "Logical_Switch", uuid: "11111111-0000-4000-8000-000000000000", columns: { name: "kept" } }],
  dateMs: 1_700_000_000_000,
};
const NOW_MS = 1_800_000_000_000;

async function memberFile(folder: string, electionTimerMs?: number): Promise<string> {
  const path = join(folder, "member.db");
  await createCluster({ ...content, path, localAddress: "tcp:127.0.0.1:6643", electionTimerMs });
  utimesSync(path, 1_750_000_000.123456, 1_750_000_000.123456);
  return path;
}

async function backupOf(file: string, into: string): Promise<string> {
  const { backups } = await takeBackup({ databases: [{ database, file }], into });
  vi.setSystemTime(NOW_MS + 60_000);
  return backups[0]?.path ?? "";
}

const SOURCES: Readonly<Record<string, (folder: string) => Promise<string>>> = {
  "a member's file": (folder) => memberFile(folder),
  "a standalone file": async (folder) => (await createStandalone({ ...content, path: join(folder, "one.db") })).path,
  "a backup with a raised election timer": async (folder) => backupOf(await memberFile(folder, 7_000), folder),
  "a backup with the default election timer": async (folder) => backupOf(await memberFile(folder), folder),
};

/** Returns everything in a member's snapshot that does not depend on its IDs, its address or the name of a temporary file. */
async function traitsOf(path: string): Promise<unknown> {
  const { snapshot, schemaVersion } = (await inspect(path)) as ClusterInspection;
  using file = await openDbFile(path);
  const survey = await file.survey();
  if (survey.format !== "clustered" || survey.snapshot?.transaction === undefined) throw new Error("no snapshot");
  const { _comment: comment, ...transaction } = file.json(survey.snapshot.transaction.span) as Record<string, unknown>;
  const timer = survey.header.prev_election_timer;
  return { index: snapshot.index, timer, schemaVersion, transaction, marker: String(comment).replace(/\S+$/, "") };
}

async function restoredFile(path: string, workFolder: string): Promise<string> {
  const facts = { ...makeFacts(undefined, [await readSource(path)]), atMs: Date.now(), workFolder };
  const plan = planRestore({ ...makeSite(), expected: {} }, facts);
  const actions = plan.steps.flatMap((step) => step.do);
  const [first, ...others] = actions.filter((action) => action.kind === "create-cluster");
  if (first === undefined) throw new Error(`the plan creates no file: ${JSON.stringify(plan.blockers)}`);
  mkdirSync(workFolder);
  for (const action of actions) if (action.kind === "convert") await convertSource(action, undefined);
  await makeMemberFiles([first, ...others], undefined);
  return first.to;
}

async function rehearsedFile(path: string, copy: string): Promise<string> {
  const scratch = temporaryFolder();
  const { ok } = await rehearse(path, {
    as: "cluster",
    scratch,
    onStep: (step) => {
      const files = readdirSync(scratch, { recursive: true, encoding: "utf8" });
      const member = files.find((name) => name.endsWith("/member.db"));
      if (step === "serve" && member !== undefined) copyFileSync(join(scratch, member), copy);
    },
  });
  expect(ok).toBe(true);
  return copy;
}

beforeAll(async () => usePath(await serverPath())[Symbol.dispose]);
// The first log index depends on the time.
beforeEach(() => void vi.useFakeTimers({ toFake: ["Date"], now: NOW_MS }));
afterEach(() => void vi.useRealTimers());

test.each(Object.entries(SOURCES))(
  "a restore and a restore test of %s write the same snapshot",
  async (_name, make) => {
    const folder = temporaryFolder();
    const source = await make(folder);
    const restored = await restoredFile(source, join(folder, "work"));
    const rehearsed = await rehearsedFile(source, join(folder, "rehearsed.db"));
    expect(await traitsOf(rehearsed)).toEqual(await traitsOf(restored));
  },
);
