/** Disks that fill up in the middle of a restore: nothing is lost, the error says so, and with room again it goes on. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { dumpRows, removeFolder, runCommand, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createSource, DATABASE, type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";
import {
  execute,
  planRestore,
  type Progress,
  readSource,
  type RestorePlan,
  surveyRestore,
} from "../../../src/index.ts";
import { protect, type Protection } from "../../../src/execute/lock/edge/protect.ts";

const mounts: string[] = [];

function mount(folder: string): boolean {
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m,mode=755", "tmpfs", folder], { stdio: "ignore" });
    mounts.push(folder);
    return true;
  } catch {
    return false;
  }
}

const work = temporaryFolder();
const mayMount = mount(work);

describe.skipIf(!mayMount)("a disk that fills up during a restore", { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  const source = join(folder, "source.db");
  let lab: ServiceCluster;
  let plan: RestorePlan;
  /** Of the member whose folder is a small disk. */
  let disk: string;
  let before: string[];

  beforeAll(async () => {
    await createSource(source, "x".repeat(100_000));
    const homes: string[] = [];
    lab = await startServiceCluster(source, {
      prepare: (home) => {
        homes.push(home);
        if (homes.length === 2) mount(home);
      },
    });
    disk = homes[1] ?? "";
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    before = lab.folders.map((home) => hash(join(home, "db.db")));
    const sources = [await readSource(source)];
    const facts = await surveyRestore(lab.site, { databases: ["nb"], sources, workFolder: join(work, "restore") });
    plan = planRestore(lab.site, facts, { accept: ["SOURCE_BEHIND"] });
    expect(plan.blockers).toEqual([]);
  }, 120_000);
  afterAll(async () => {
    for (const home of lab?.folders ?? []) await runCommand("sh", ["-c", 'kill $(cat "$0/pid") || true', home]);
    for (const at of mounts) execFileSync("umount", ["-l", at]);
    await lab?.[Symbol.asyncDispose]();
    for (const at of [folder, work]) removeFolder(at);
  });

  /** Runs until the disk that fills up at that point stops it. @returns what the operator is told. */
  async function runAndFill(full: string, point: Progress["type"], isAt: (id: string) => boolean): Promise<string> {
    const ballast = join(full, "ballast");
    const onProgress = (progress: Progress): void => {
      if (progress.type === point && progress.type !== "note" && isAt(progress.step.id) && !existsSync(ballast))
        fillUp(ballast);
    };
    try {
      const result = await execute(plan, { site: lab.site, onProgress });
      expect(result.outcome).toBe("stopped");
      return result.outcome === "stopped" ? `${result.reason}; ${result.remedy}` : "";
    } catch (error) {
      expect(error).toMatchObject({ code: "IO", remedy: expect.stringMatching(/free space/) });
      return `${(error as Error).message}; ${(error as { remedy?: string }).remedy}`;
    } finally {
      rmSync(ballast);
    }
  }

  /** The old files, where they were or where they were moved to. */
  const kept = (): string[] =>
    lab.folders.map((home) =>
      hash([join(home, "db.db"), join(home, `ovnha-restore-${plan.id}/old/db.db`)].filter(existsSync).at(-1) ?? ""),
    );
  const drafts = (): string[] =>
    lab.folders.flatMap((home) =>
      readdirSync(home, { recursive: true, encoding: "utf8" }).filter((name) =>
        /partial|incoming|claim\..*\./.test(name),
      ),
    );

  test("the host's, before its claim: an empty file is a claim too", async () => {
    const ballast = join(disk, "ballast");
    const take = (): Promise<Protection> =>
      protect(lab.site, { kind: "recovery" }, { isRescue: true, voters: {}, onNote: expect.unreachable });
    const claims = (): string[] =>
      lab.folders.flatMap((home) => readdirSync(home).filter((name) => /ovnha/.test(name)));
    fillUp(ballast);
    try {
      await using _lock = await take();
      expect(claims()).toHaveLength(3);
      await expect(take()).rejects.toMatchObject({ code: "LOCKED" });
    } finally {
      rmSync(ballast);
    }
    expect(claims()).toEqual([]);
  });

  test.each([
    ["the work folder's, while files are made", () => work, "convert.", /ENOSPC|no space/i],
    ["the work folder's, while a member's file is made", () => work, "create.", /ENOSPC|no space/i],
    ["the host's, while its new file is sent", () => disk, "send", /No space left.*resume/s],
  ])("%s", async (_what, full, step, told) => {
    expect(await runAndFill(full(), "step", (id) => id.startsWith(step))).toMatch(told);
    expect(kept()).toEqual(before);
    expect(drafts()).toEqual([]);
  });

  test("the work folder's, before the restore is continued", async () => {
    const ballast = join(work, "ballast");
    fillUp(ballast);
    try {
      await expect(execute(plan, { site: lab.site })).rejects.toMatchObject({
        code: "IO",
        remedy: expect.stringContaining("free space"),
      });
    } finally {
      rmSync(ballast);
    }
    expect(kept()).toEqual(before);
  });

  test("the host's, while its server is started: the wait ends at once, with the reason", async () => {
    const told = await runAndFill(disk, "step", (id) => id === "start");
    expect(told).toMatch(/B free, 1 MiB needed/);
    expect(kept()).toEqual(before);
  });

  test("with room again it is restored, from where it stopped", async () => {
    const begun: string[] = [];
    const onProgress = (progress: Progress): void => void (progress.type === "step" && begun.push(progress.step.id));
    const result = await execute(plan, { site: lab.site, onProgress });
    expect(result).toMatchObject({ outcome: "done" });
    expect(begun[0]).toBe("verify.nb");
    await lab.connected();
    for (const remote of lab.remotes) expect((await dumpRows(remote, DATABASE)).get("Logical_Switch")?.size).toBe(1);
    expect(kept()).toEqual(before);
  });
});

function fillUp(path: string): void {
  const file = openSync(path, "w");
  try {
    for (const size of [1 << 16, 1 << 12, 1]) {
      const zeros = Buffer.alloc(size);
      for (;;) {
        try {
          writeSync(file, zeros);
        } catch {
          break;
        }
      }
    }
  } finally {
    closeSync(file);
  }
}

function hash(path: string): string {
  return createHash("sha256").update(readFileSync(path)).digest("hex");
}
