/** Files of random histories on real servers, new and recorded: the same rows and the same verdicts as ovsdb-tool and ovsdb-server. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { openRecording } from "@ovnha/testkit/recording";
import { checkCluster, compact, createCluster, type FileFindingCode, rank } from "../../src/index.ts";
import type { MadeCluster } from "../support/histories.ts";
import { fileRows, type Rows, serverRows, toolCheck } from "../support/oracle.ts";
import { type Asked, checkStandalones, clusterHistories } from "../support/recorded-histories.ts";

/** Ephemeral columns are in no file. */
function persistent(rows: Rows): Rows {
  for (const row of Object.values(rows["Node"] ?? {}))
    if ("scratch" in row) (row as Record<string, unknown>)["scratch"] = ['""'];
  return rows;
}

describe("random histories", () => {
  const recorded = openRecording(new URL("../fixtures/histories/verdicts.json", import.meta.url));
  let root: string;
  let folders = 0;
  const folder = (): string => {
    const path = join(root, String(folders++));
    mkdirSync(path);
    return path;
  };
  beforeAll(() => {
    root = temporaryFolder();
  });
  afterAll(() => removeFolder(root));

  test("a standalone file, compacted or made into a cluster, keeps its rows", async () => {
    await checkStandalones(folder, recorded, 6, async ({ files, rows }) => {
      const dir = folder();
      const [file = ""] = files;
      expect(await fileRows(file)).toEqual(persistent(rows));
      const compacted = await compact({ source: file, target: join(dir, "compacted.db") });
      expect(await fileRows(compacted.path)).toEqual(rows);
      expect(await serverRows(compacted.path, "Lab")).toEqual(rows);
      const member = await createCluster({
        path: join(dir, "member.db"),
        source: file,
        localAddress: "tcp:127.0.0.1:6643",
      });
      expect(await fileRows(member.path)).toEqual(rows);
    });
  }, 240_000);

  describe("of clusters of three", { timeout: 240_000 }, () => {
    let made: Asked<MadeCluster>[];
    const exitOf = (files: readonly string[]) => async (): Promise<number> => (await toolCheck(files)).code;
    beforeAll(async () => {
      made = await clusterHistories(folder, recorded);
    }, 240_000);

    test("healthy files are found to be healthy, by both", async () => {
      for (const { files, ask } of made) {
        const check = await checkCluster(files);
        const theirs = await ask("healthy files", async () => {
          const { code, stdout, stderr } = await toolCheck(files);
          return {
            code,
            stderr,
            truncations: stdout.split("\n").filter((line) => line.includes("truncates log")).length,
          };
        });
        // The log of a leader that was cut off is truncated, unless it was compacted since.
        expect(check.findings.filter(({ code }) => code !== "TRUNCATED_LOG")).toEqual([]);
        expect(theirs).toMatchObject({ code: 0, stderr: "" });
        expect(check.ovsdbToolExit).toBe(0);
        expect(check.findings).toHaveLength(theirs.truncations);
      }
    });

    test("the rows of the best file are the rows that were served", async () => {
      for (const { files, rows } of made) {
        const { best, files: ranked, majority, missing } = await rank(files);
        expect(ranked.every(({ fitness }) => fitness === "good")).toBe(true);
        expect({ majority, missing }).toEqual({ majority: true, missing: [] });
        const { path } = await createCluster({
          path: join(folder(), "new.db"),
          source: best?.path ?? "",
          includeUncommitted: true,
          localAddress: "tcp:127.0.0.1:1",
        });
        expect(await fileRows(path)).toEqual(rows);
        for (const { loses } of ranked) for (const { committed } of loses) expect(committed).toBe(0);
      }
    });

    test("who was kicked or has left is told apart, and is not to be started from", async () => {
      for (const { files, gone, ask } of made) {
        if (gone === undefined) throw new Error("every history ends with a removal");
        const all = [gone.file, ...files];
        const { best, files: ranked, check } = await rank(all);
        const codes = check.findings
          .filter(({ file, code }) => file === gone.file && code !== "TRUNCATED_LOG")
          .map(({ code }) => code);
        const [expected, fitness]: [FileFindingCode, string] =
          gone.how === "kick" ? ["REMOVED", "removed"] : ["LEFT", "left"];
        expect(codes).toEqual([expected]);
        expect(ranked.find(({ path }) => path === gone.file)).toMatchObject({ rank: undefined, fitness });
        expect(files).toContain(best?.path);
        // ovsdb-tool says nothing of the one, and a line of the other; it exits 0 for both.
        expect(await ask("with the file of who is gone", exitOf(all))).toBe(0);
        expect(check.ovsdbToolExit).toBe(0);
      }
    });

    test("entries that a leader wrote alone are not worth more than what was committed later", async () => {
      for (const { files, cutOff, ask } of made) {
        if (cutOff === undefined) throw new Error("every history cuts a leader off");
        const member = Number(/(\d)\.db$/.exec(cutOff.file)?.[1]);
        const all = [cutOff.file, ...files.filter((file) => !file.endsWith(`end${member}.db`))];
        const { best, files: ranked, check } = await rank(all);
        expect(best?.path).not.toBe(cutOff.file);
        expect(ranked.at(-1)).toMatchObject({ path: cutOff.file });
        expect(check.findings.filter(({ severity }) => severity === "error")).toEqual([]);
        expect(check.ovsdbToolExit).toBe(await ask("with the file of who was cut off", exitOf(all)));
      }
    });

    test("cut and flipped files get the same verdict as from ovsdb-tool, and never a crash", async () => {
      const [first, last] = [made[0], made.at(-1)];
      if (first === undefined || last === undefined) throw new Error("no history");
      await compareDamaged(last, { numRuns: 40, seed: 1 });
      if (realOvs() === "present") await compareDamaged(first, { numRuns: 150 });
    });

    async function compareDamaged(
      { files, ask }: Asked<MadeCluster>,
      runs: { numRuns: number; seed?: number },
    ): Promise<void> {
      const dir = folder();
      const [file = "", ...others] = files;
      const bytes = readFileSync(file);
      const position = fc.nat({ max: bytes.length - 1 });
      const damage = fc.oneof(
        position.map((at) => ({ what: `cut at ${at}`, bytes: bytes.subarray(0, at) })),
        fc.tuple(position, fc.integer({ min: 0, max: 7 })).map(([at, bit]) => {
          const flipped = Buffer.from(bytes);
          flipped[at] = (flipped[at] as number) ^ (1 << bit);
          return { what: `bit ${bit} of byte ${at} flipped`, bytes: flipped };
        }),
        fc.tuple(position, fc.uint8Array({ minLength: 1, maxLength: 40 })).map(([at, noise]) => ({
          what: `noise ${Buffer.from(noise).toString("base64")} at ${at}`,
          bytes: Buffer.concat([bytes.subarray(0, at), noise, bytes.subarray(at)]),
        })),
      );
      const target = join(dir, "damaged.db");
      const property = fc.property(damage, async ({ what, bytes: damaged }) => {
        writeFileSync(target, damaged);
        const all = [target, ...others];
        const theirs = await ask(what, exitOf(all));
        const ours = await checkCluster(all);
        expect({ what, exit: ours.ovsdbToolExit }).toEqual({ what, exit: theirs });
      });
      await fc.assert(property, { ...runs, endOnFailure: true });
    }

    test("a compacted member goes on where it was", async () => {
      for (const { files, rows } of made) {
        const dir = folder();
        for (const [at, source] of files.entries()) {
          const { path } = await compact({ source, target: join(dir, `compacted${at}.db`) });
          const all = files.map((file) => (file === source ? path : file));
          expect((await checkCluster(all)).findings.filter(({ code }) => code !== "TRUNCATED_LOG")).toEqual([]);
          if (realOvs() === "present") expect(await toolCheck(all)).toMatchObject({ code: 0 });
          const before = (await checkCluster([source])).files[0];
          const after = (await checkCluster([path])).files[0];
          for (const key of [
            "term",
            "vote",
            "lastIndex",
            "lastTerm",
            "commitIndex",
            "electionTimerMs",
            "servers",
            "serverId",
          ] as const)
            expect({ [key]: after?.[key] }).toEqual({ [key]: before?.[key] });
          if (before?.commitIndex === before?.lastIndex) expect(await fileRows(path)).toEqual(rows);
        }
      }
    });
  });
});
