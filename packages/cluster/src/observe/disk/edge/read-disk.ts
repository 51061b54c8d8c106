/** Examines the database file of a member on its host, whether or not its server answers. */
import { USE_SUDO } from "../../../control/tool-failure.ts";
import { ClusterError } from "../../../error.ts";
import type { HostAccess, Target } from "../../../site/targets.ts";
import type { DiskFacts } from "../../types.ts";
import { type HostReport, readHostReport } from "../host-report.ts";
import { REPORT_SCRIPT } from "../host-script.ts";
import { askNews, type News } from "./readings.ts";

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
    const [report, news] = await Promise.all([
      askHost(place, options),
      place.runner.name === "local" ? undefined : askNews(place, options),
    ]);
    // A server that starts, exits or compacts seems for a moment to have another file open.
    const isRepeated = before?.facts.isOpenFile === false && before.stat?.stamp === report.stat?.stamp;
    before = report;
    if (report.facts.isOpenFile === false && !isRepeated) continue;
    try {
      return await withContent(place, report, news, options);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== "PRECONDITION") throw error;
    }
  }
  throw new ClusterError("LIMIT", `${place.path} was replaced each time that it was read; try again`);
}

async function askHost({ runner, path, control = "", ...sight }: Place, options: Options): Promise<HostReport> {
  const { timeoutMs, signal } = options;
  const args = ["-c", REPORT_SCRIPT, "ovnha", path, control];
  const sentMs = Date.now();
  const { exitCode, stdout, stderr } = await runner.run("sh", args, { timeoutMs, signal, readsOnly: true });
  if (exitCode === 0)
    return withClock(readHostReport(stdout, path, sight.isPod === true, sight.seesNode), sentMs, Date.now());
  const reason = stderr.trim().slice(-500) || `exit code ${exitCode}`;
  throw new ClusterError(
    "RUNNER",
    `cannot examine ${path}: ${reason}; check the path; if this user lacks the right, ${USE_SUDO}`,
  );
}

/** The host read its clock between the two times. Only what that leaves unexplained counts, so a slow link is no offset. */
function withClock(report: HostReport, sentMs: number, receivedMs: number): HostReport {
  const { clockMs } = report;
  if (clockMs === undefined) return report;
  const clockOffsetMs = Math.max(0, clockMs - receivedMs) + Math.min(0, clockMs + 1_000 - sentMs);
  return Math.abs(clockOffsetMs) < 1_000 ? report : { ...report, facts: { ...report.facts, clockOffsetMs } };
}

async function withContent(
  place: Place,
  report: HostReport,
  sent: News | undefined,
  options: Options,
): Promise<DiskFacts> {
  const { pid, facts } = report;
  if (report.stat === undefined) return facts;
  // The two questions ran side by side, and a server may have appended to the file between them.
  const news = sent?.stat.id === report.stat.id ? sent : undefined;
  const stat = news?.stat ?? report.stat;
  const { member, runner, path } = place;
  const { timeoutMs, signal, fileBytesMax } = options;
  // Programs that read no files do not load the reader.
  const { readContent } = await import("./content.ts");
  const content = await readContent(member, { runner, path, stat, news, timeoutMs, signal }, pid, fileBytesMax);
  const file = { path, sizeBytes: stat.sizeBytes, modifiedMs: stat.modifiedMs, ...content };
  const { damage: _damage, isTorn, ...intact } = file;
  // The server is writing that record, or has already dropped it.
  const isInFlight = isTorn === true && facts.process === "running" && facts.isOpenFile !== false;
  return { ...facts, file: isInFlight ? intact : file };
}
