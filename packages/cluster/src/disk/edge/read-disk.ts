/** Examines the database file of a member on its host, whether or not its server answers. */
import { USE_SUDO } from "../../control/tool-failure.ts";
import { ClusterError } from "../../error.ts";
import type { HostAccess, Target } from "../../observe/members.ts";
import type { DiskFacts } from "../../observe/types.ts";
import { type HostReport, readHostReport } from "../host-report.ts";
import { REPORT_SCRIPT } from "../host-script.ts";

type Options = {
  readonly timeoutMs: number;
  readonly fileBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

type Place = Pick<Target, "member" | "control"> & HostAccess & { readonly path: string };

/** A server replaces its file when it compacts it, and can do so between two commands. */
const TRIES_MAX = 5;

/** Returns the facts about a disk. @throws ClusterError or RunnerError if it is not known whether the file exists or what it holds. */
export async function readDisk(place: Place, options: Options): Promise<DiskFacts> {
  let before: HostReport | undefined;
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const report = await askHost(place, options);
    // A server that starts, exits or compacts seems for a moment to have another file open.
    const isRepeated = before?.facts.isOpenFile === false && before.stat?.stamp === report.stat?.stamp;
    before = report;
    if (report.facts.isOpenFile === false && !isRepeated) continue;
    try {
      return await withContent(place, report, options);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== "PRECONDITION") throw error;
    }
  }
  throw new ClusterError("LIMIT", `${place.path} was replaced each time that it was read; try again`);
}

async function askHost({ runner, path, control = "", isPod = false }: Place, options: Options): Promise<HostReport> {
  const { timeoutMs, signal } = options;
  const args = ["-c", REPORT_SCRIPT, "ovnha", path, control];
  const { exitCode, stdout, stderr } = await runner.run("sh", args, { timeoutMs, signal, readsOnly: true });
  if (exitCode === 0) return readHostReport(stdout, path, isPod);
  const reason = stderr.trim().slice(-500) || `exit code ${exitCode}`;
  throw new ClusterError(
    "RUNNER",
    `cannot examine ${path}: ${reason}; check the path; if this user lacks the right, ${USE_SUDO}`,
  );
}

async function withContent(place: Place, { stat, pid, facts }: HostReport, options: Options): Promise<DiskFacts> {
  if (stat === undefined) return facts;
  const { member, runner, path } = place;
  const { timeoutMs, signal, fileBytesMax } = options;
  // Programs that read no files do not load the reader.
  const { readContent } = await import("./content.ts");
  const content = await readContent(member, { runner, path, stat, timeoutMs, signal }, pid, fileBytesMax);
  const file = { path, sizeBytes: stat.sizeBytes, modifiedMs: stat.modifiedMs, ...content };
  const { damage: _damage, isTorn, ...intact } = file;
  // The server is writing that record, or has already dropped it.
  const isInFlight = isTorn === true && facts.process === "running" && facts.isOpenFile !== false;
  return { ...facts, file: isInFlight ? intact : file };
}
