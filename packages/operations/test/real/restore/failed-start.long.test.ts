/** Restores on real servers whose start fails, or only seems to fail. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import {
  createSource,
  SERVICE,
  type ServiceCluster,
  siteOf,
  startServiceCluster,
} from "@ovnha/testkit/service-cluster";
import { describe, test } from "vitest";
import { execute, planRestore, type Progress, readSource, type Result, surveyRestore } from "../../../src/index.ts";

const LIMIT = { timeout: 240_000 };
const names = ["m1", "m2", "m3"];
const OLD_LOG = "2020-01-01T00:00:00.000Z|00001|vlog|INFO|opened log file log\n";

/** Start scripts. `$0` is the service script, and `$1` is the member's directory. */
const STARTS = 'sh "$0" start "$1"';
const NO_UNIT = "echo Unit not found >&2; exit 5";
const EXITS = `${STARTS} --remote=db:OVN_Northbound,No_Table,column; exit 0`;
const LOGS_ERROR = `(${EXITS}); date -u "+%FT%T.000Z|00099|util|EMER|out of memory" >> "$1/log"`;

/** Restores a backup with one start script for each member. */
async function restore(
  lab: ServiceCluster,
  scripts: readonly string[],
  onNote: (text: string) => void = () => {},
): Promise<Result> {
  const servers = Object.entries(lab.servers).map(([name, server], at) => [
    name,
    { ...server, start: [["sh", "-c", scripts[at], SERVICE, lab.folders[at]]] },
  ]);
  const site = siteOf({ nb: { servers: Object.fromEntries(servers) } });
  const source = join(lab.folder, "source.db");
  await createSource(source, "restored");
  const facts = await surveyRestore(site, {
    sources: [await readSource(source)],
    workFolder: join(lab.folder, "work"),
  });
  const plan = planRestore(site, facts, { accept: ["STILL_ALIVE"], connectMs: 60_000 });
  const onProgress = (progress: Progress): void => {
    if (progress.type === "note") onNote(progress.text);
  };
  return await execute(plan, { site, onProgress });
}

const reasonOf = (result: Result): string => (result.outcome === "stopped" ? result.reason : "");

describe.skipIf(realOvs() === "skip").concurrent("a failed start", LIMIT, () => {
  test("of a majority stops the plan with the commands' errors, before the timeout", async ({ expect }) => {
    await using lab = await startServiceCluster(undefined, { names });
    for (const home of lab.folders) writeFileSync(join(home, "log"), OLD_LOG);
    const result = await restore(lab, [NO_UNIT, STARTS, NO_UNIT]);
    expect(result).toMatchObject({ outcome: "stopped", step: "start", canResume: true });
    // The logs only show the servers that ran before the restore.
    expect(reasonOf(result)).not.toContain("the server exited");
    expect(reasonOf(result)).toContain("exit code 5: Unit not found");
    expect(reasonOf(result)).not.toContain("timed out");
  });

  test("of one server is noticed, although its command succeeds", async ({ expect }) => {
    await using lab = await startServiceCluster(undefined, { names });
    const notes: string[] = [];
    const result = await restore(lab, [STARTS, STARTS, EXITS], (text) => notes.push(text));
    expect(result).toMatchObject({ outcome: "stopped", step: "verify.nb" });
    expect(reasonOf(result)).toContain("the server exited");
    expect(reasonOf(result)).not.toContain("timed out");
    expect(notes.filter((text) => text.includes("the server exited"))).toHaveLength(1);
  });

  test("is reported while another command still runs, and does no harm if the server comes up", async ({ expect }) => {
    await using lab = await startServiceCluster(undefined, { names });
    const awaitsReport = `until [ -e "$1/../reported" ]; do sleep 0.1; done; ${STARTS}`;
    const result = await restore(lab, [`${STARTS}; exit 7`, awaitsReport, awaitsReport], (text) => {
      if (text.includes("exit code 7")) writeFileSync(join(lab.folder, "reported"), "");
    });
    expect(result).toMatchObject({ outcome: "done" });
  });

  test("does not stop the plan if a supervisor restarts the servers", async ({ expect }) => {
    await using lab = await startServiceCluster(undefined, { names });
    const restarts: Promise<string>[] = [];
    const notes: string[] = [];
    const result = await restore(lab, [STARTS, EXITS, LOGS_ERROR], (text) => {
      notes.push(text);
      const at = names.findIndex((name) => text.includes(`${name} is not running`));
      if (at >= 0) restarts.push(lab.service("start", at));
    });
    await Promise.all(restarts);
    expect(notes).toContainEqual(expect.stringMatching(/log on m3 says .*out of memory/));
    expect(result).toMatchObject({ outcome: "done" });
  });
});
