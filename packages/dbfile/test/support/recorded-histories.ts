/**
 * Files that real servers left after fixed histories, so that tests have real files where Open vSwitch is not installed. To
 * record them again, delete `fixtures/histories`, and run `real/histories.test.ts` and then `real/reading.test.ts` with
 * `OVNHA_UPDATE=1`.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { EMBEDDED_VERSION, ovsVersion, realOvs } from "@ovnha/testkit/environment";
import type { Recording } from "@ovnha/testkit/recording";
import {
  clusterHistory,
  type Made,
  type MadeCluster,
  playCluster,
  playStandalone,
  standaloneHistory,
} from "./histories.ts";

const ROOT = fileURLToPath(new URL("../fixtures/histories", import.meta.url));

/** `ask` asks Open vSwitch about the files. Its answers about recorded files are recorded too. */
export type Asked<T extends Made> = T & { readonly ask: Recording };

const live: Recording = async (_question, ask) => ask();

/** Copies the files of a recorded history into `folder`. Another release gets none, because it may not read them. */
async function load<T extends Made>(
  name: string,
  folder: string,
  recorded: Recording,
  play: (folder: string) => Promise<T>,
): Promise<Asked<T>[]> {
  if ((ovsVersion() ?? EMBEDDED_VERSION) !== EMBEDDED_VERSION) return [];
  const home = join(ROOT, name);
  const index = join(home, "made.json");
  if (!existsSync(index) && realOvs() === "present" && process.env["OVNHA_UPDATE"] === "1") {
    mkdirSync(home, { recursive: true });
    writeFileSync(index, `${JSON.stringify(await play(home)).replaceAll(home, "FOLDER")}\n`);
    rmSync(join(home, "lab2.ovsschema"), { force: true });
  }
  cpSync(home, folder, { recursive: true });
  const made = JSON.parse(readFileSync(index, "utf8").replaceAll("FOLDER", folder)) as T;
  return [{ ...made, ask: (question, ask) => recorded(`${name}: ${question}`, ask) }];
}

/** Calls `check` with a recorded standalone file and, if Open vSwitch is installed, with `numRuns` new ones. */
export async function checkStandalones(
  folder: () => string,
  recorded: Recording,
  numRuns: number,
  check: (made: Asked<Made>, isRecorded: boolean) => Promise<void>,
): Promise<void> {
  const drawn = (await fc.sample(standaloneHistory, { seed: 1, numRuns: 5 })).flat();
  const writes = drawn.filter(({ type }) => type === "write");
  const part = (at: number) => writes.slice(12 * at, 12 * at + 12);
  const steps = [...part(0), { type: "convert" }, ...part(1), { type: "diffs" }, ...part(2)] as const;
  for (const made of await load("standalone", folder(), recorded, (home) => playStandalone(steps, home)))
    await check(made, true);
  if (realOvs() === "skip") return;
  const property = fc.property(standaloneHistory, async (history) =>
    check({ ...(await playStandalone(history, folder())), ask: live }, false),
  );
  await fc.assert(property, { numRuns, endOnFailure: true });
}

/** Returns two new histories if Open vSwitch is installed, and then the recorded ones, which end with a kick and with a leave. */
export async function clusterHistories(folder: () => string, recorded: Recording): Promise<Asked<MadeCluster>[]> {
  const made: Asked<MadeCluster>[] = [];
  if (realOvs() === "present")
    for (const steps of await fc.sample(clusterHistory, { numRuns: 2 }))
      made.push({ ...(await playCluster(steps, folder())), ask: live });
  for (const [seed, type] of (["kick", "leave"] as const).entries()) {
    const [steps = []] = await fc.sample(clusterHistory, { seed, numRuns: 1 });
    made.push(
      ...(await load(type, folder(), recorded, (home) => playCluster([...steps.slice(0, -1), { type }], home))),
    );
  }
  return made;
}
