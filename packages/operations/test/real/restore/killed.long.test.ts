/** A restore whose process is killed in every step, on a real cluster: resumed it loses nothing, undone it brings all back. */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  dumpRows,
  ovsdbTransact,
  type RawJson,
  realOvs,
  removeFolder,
  runCommand,
  SCHEMAS,
  startStandalone,
  temporaryFolder,
} from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundle } from "@ovnha/testkit/bundle";
import { DATABASE, type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { planRestore, readOperation, readSource, type RestorePlan, surveyRestore } from "../../../src/index.ts";
import { resumeCommand } from "../../../src/plan/unfinished.ts";

type Rows = Map<string, Map<string, Record<string, RawJson>>>;
type End = { readonly code: number | null; readonly signal: string | null; readonly output: string };

describe.skipIf(realOvs() === "skip")("a restore that is killed", () => {
  const folder = temporaryFolder();
  const source = join(folder, "source.db");
  let executor: string;
  let wanted: Rows;

  beforeAll(async () => {
    await runCommand("ovsdb-tool", ["create", source, SCHEMAS.northbound]);
    const inserts = [...Array(20).keys()].flatMap((index) => [
      { op: "insert", table: "Logical_Switch_Port", "uuid-name": `p${index}`, row: { name: `port ${index} "ü"` } },
      {
        op: "insert",
        table: "Logical_Switch",
        row: {
          name: `switch ${index}`,
          ports: ["named-uuid", `p${index}`],
          external_ids: [
            "map",
            [
              ["k", `${index}`],
              ["l", "\n"],
            ],
          ],
        },
      },
    ]);
    await runCommand("ovsdb-tool", ["transact", source, JSON.stringify([DATABASE, ...inserts])]);
    const copy = join(folder, "oracle.db");
    copyFileSync(source, copy);
    await using oracle = await startStandalone({ databaseFiles: [copy], listen: "unix" });
    wanted = bare(await dumpRows(oracle.remote, DATABASE));
    expect(wanted.get("Logical_Switch")?.size).toBe(20);
    executor = await bundle(new URL("executor.ts", import.meta.url));
  });
  afterAll(() => removeFolder(folder));

  async function plan(lab: ServiceCluster, id: string): Promise<{ readonly plan: RestorePlan; readonly file: string }> {
    const workFolder = join(folder, `work ${id} '$(touch PWNED)'`);
    const sources = [await readSource(source)];
    const facts = await surveyRestore(lab.site, { databases: ["nb"], sources, workFolder });
    const made = planRestore(lab.site, { ...facts, id }, { accept: ["STILL_ALIVE"] });
    expect(made.blockers).toEqual([]);
    const file = join(folder, `${id}.json`);
    writeFileSync(file, JSON.stringify({ plan: made, site: lab.site }));
    return { plan: made, file };
  }

  function run(planFile: string, point: string, step: string, direction: "forward" | "undo" = "forward"): Promise<End> {
    return new Promise((resolve) => {
      const child = spawn(process.execPath, [executor, planFile, point, step, direction], {
        cwd: folder,
        stdio: ["ignore", "pipe", "pipe"],
      });
      let output = "";
      for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
      child.once("close", (code, signal) => resolve({ code, signal, output }));
    });
  }

  test("in every step, and resumed: every row of the backup is on every member, and the old files are kept", {
    timeout: 300_000,
  }, async () => {
    await using lab = await startServiceCluster(source);
    await ovsdbTransact(lab.remotes[0] ?? "", DATABASE, [
      { op: "insert", table: "Logical_Switch", row: { name: "newer than the backup" } },
    ]).catch(() => []);
    const { plan: made, file } = await plan(lab, "0000000a");
    for (const step of made.steps) {
      // First while some of its actions run, then when all are done and the journal does not say so.
      const middle = `action ${Math.floor(step.do.length * 0.6)}`;
      for (const point of step.acts ? [middle, "acted"] : ["acted"])
        expect((await run(file, point, step.id)).signal, `${step.id}: ${point}`).toBe("SIGKILL");
    }
    const end = await run(file, "", "");
    expect(end).toMatchObject({ code: 0, output: expect.stringContaining('"done"') });
    const { events } = await readOperation(made.workFolder);
    for (const { id } of made.steps)
      expect(events.filter((event) => event.type === "begun" && event.step === id).length, id).toBeGreaterThan(1);
    await lab.connected();
    for (const remote of lab.remotes) expect(bare(await dumpRows(remote, DATABASE))).toEqual(wanted);
    for (const home of lab.folders) {
      expect(existsSync(join(home, "ovnha-restore-0000000a/old/db.db"))).toBe(true);
      expect(statSync(join(home, "db.db")).mode & 0o777).toBe(0o640);
    }
    expect(findAll(folder, "PWNED").concat(findAll(lab.folder, "PWNED"))).toEqual([]);
    expect(existsSync("PWNED")).toBe(false);
  });

  test("and undone, itself killed in every step: the old files are back, and the old cluster runs", {
    timeout: 300_000,
  }, async () => {
    await using lab = await startServiceCluster(source);
    const before = await lab.cids();
    const { plan: made, file } = await plan(lab, "0000000b");
    const last = "start";
    expect((await run(file, "acted", last)).signal).toBe("SIGKILL");
    const begun = made.steps.slice(0, made.steps.findIndex(({ id }) => id === last) + 1);
    for (const step of begun.reverse()) {
      if (step.undo.kind !== "actions") continue;
      expect((await run(file, "undo", step.id, "undo")).signal, step.id).toBe("SIGKILL");
    }
    expect(await run(file, "", "", "undo")).toMatchObject({ code: 0, output: expect.stringContaining('"undone"') });
    await lab.connected();
    expect(await lab.cids()).toEqual(before);
    for (const remote of lab.remotes) expect(bare(await dumpRows(remote, DATABASE))).toEqual(wanted);
    // There is no way forward any more.
    expect(await run(file, "", "")).toMatchObject({ code: 0, output: expect.stringContaining('"undone"') });
  });

  test("undone from within a move, a start and the verification: the files are what they were, byte by byte", {
    timeout: 300_000,
  }, async () => {
    await using lab = await startServiceCluster(source);
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    const before = lab.folders.map((home) => hash(join(home, "db.db")));
    for (const [number, kind] of ["move", "start", "verify.nb"].entries()) {
      const { plan: made, file } = await plan(lab, `0000000${number}`);
      const step = made.steps.find(({ id }) => id === kind);
      expect((await run(file, "acted", step?.id ?? "")).signal, kind).toBe("SIGKILL");
      expect(claimsIn(lab), kind).toHaveLength(3);
      expect(await run(file, "", "", "undo")).toMatchObject({ code: 0, output: expect.stringContaining('"undone"') });
      expect(
        lab.folders.map((home) => hash(join(home, "db.db"))),
        kind,
      ).toEqual(before);
      expect(claimsIn(lab), kind).toEqual([]);
    }
  });

  test("another restore of the same cluster, from another work folder, waits until it is finished or taken back", {
    timeout: 300_000,
  }, async () => {
    await using lab = await startServiceCluster(source);
    const plans = [await plan(lab, "000000c1"), await plan(lab, "000000c2")] as const;
    // Both at once, and each would be killed when it has moved the files: only one comes that far.
    const ends = await Promise.all(plans.map(({ file }) => run(file, "acted", "move")));
    expect(ends.map(({ signal }) => signal).sort()).toEqual(["SIGKILL", null]);
    const [first, second] = ends[0]?.signal === "SIGKILL" ? plans : [plans[1], plans[0]];
    expect(claimsIn(lab)).toHaveLength(3);
    const refused = await run(second.file, "", "");
    expect(refused.code).toBe(1);
    expect(refused.output).toContain("has moved database files");
    expect(refused.output).toContain(resumeCommand("restore", first.plan.workFolder ?? "", "--resume"));
    // The one that has it goes on.
    expect(await run(first.file, "", "", "undo")).toMatchObject({ output: expect.stringContaining('"undone"') });
    expect(claimsIn(lab)).toEqual([]);
  });
});

function claimsIn(lab: ServiceCluster): string[] {
  return lab.folders.flatMap((home) => readdirSync(home).filter((name) => name.startsWith("ovnha-claim.")));
}

function bare(rows: Rows): Rows {
  // A server chooses the versions of rows when it reads the file.
  return new Map(
    [...rows].map(([table, of]) => [table, new Map([...of].map(([uuid, { _version, ...row }]) => [uuid, row]))]),
  );
}

function hash(path: string): string {
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}

function findAll(folder: string, name: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(`/${name}`) || path === name,
  );
}
