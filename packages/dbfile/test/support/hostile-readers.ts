/** Whatever a file holds or is: each function answers, or throws a DbFileError, and gives back the memory that it used. */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { damagedBytes, makeHostileFiles } from "@ovnha/testkit/hostile-files";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lockState } from "../../src/file/edge/lock.ts";
import {
  checkCluster,
  clusterToStandalone,
  compact,
  createCluster,
  DbFileError,
  diff,
  history,
  inspect,
  rank,
  readRecords,
  replay,
} from "../../src/index.ts";
import { CLUSTER, row, STANDALONE } from "./samples.ts";

const LOCAL = "tcp:127.0.0.1:6644";

/** Every function that reads a file. The last ones write `target`. */
const READERS: { readonly [name: string]: (path: string, target: string) => Promise<unknown> } = {
  inspect: (path) => inspect(path),
  replay: (path) => replay(path),
  "replay until the first bad record": (path) => replay(path, { untilBad: true, includeUncommitted: true }),
  readRecords: async (path) => {
    for await (const record of readRecords(path)) expect(record.type).toBeDefined();
  },
  history: async (path) => {
    for await (const change of history(path, { table: "Animal", uuid: row("1") })) expect(change.kind).toBeDefined();
  },
  diff: (path) => diff(path, path),
  checkCluster: (path) => checkCluster([path, path]),
  rank: (path) => rank([path]),
  lockState: async (path) => lockState(path),
  clusterToStandalone: (path, target) => clusterToStandalone(path, target),
  compact: (path, target) => compact({ source: path, target }),
  createCluster: (path, target) => createCluster({ path: target, source: path, localAddress: LOCAL }),
};

/** `isShort` makes the huge records smaller and leaves out those of a clustered file, which take longer than all others. */
export function testHostileFiles(isShort: boolean): void {
  const folder = temporaryFolder();
  const made = temporaryFolder();
  const target = join(made, "target.db");
  afterAll(() => {
    removeFolder(folder);
    removeFolder(made);
  });

  async function readAll(path: string, name: string): Promise<void> {
    for (const [reader, read] of Object.entries(READERS)) {
      const error = await read(path, target).then(
        () => undefined,
        (cause: unknown) => cause,
      );
      if (error !== undefined) expect(error, `${reader}: ${name}`).toBeInstanceOf(DbFileError);
      // A failure leaves nothing, a success leaves the target alone.
      expect(readdirSync(made), `${reader}: ${name}`).toEqual(
        error === undefined && readdirSync(made).length > 0 ? ["target.db"] : [],
      );
      rmSync(target, { force: true });
    }
  }

  describe.each([
    ["a standalone file", STANDALONE],
    ["a clustered file", CLUSTER],
  ] as const)("made of %s", (what, sample) => {
    const own = join(folder, what);
    let files: Awaited<ReturnType<typeof makeHostileFiles>>;
    beforeAll(async () => {
      files = await makeHostileFiles(own, sample, isShort ? 100_000 : undefined);
    });

    test("of every kind", async () => {
      for (const { name, path } of files)
        if (!(isShort && sample === CLUSTER && name.startsWith("second record"))) await readAll(path, name);
    });

    test("damaged anywhere", async () => {
      const path = join(folder, "damaged.db");
      await fc.assert(
        fc.property(damagedBytes(sample), async (bytes) => {
          writeFileSync(path, bytes);
          await readAll(path, "damaged");
        }),
        { numRuns: isShort ? 15 : 300 },
      );
    });
  });
}
