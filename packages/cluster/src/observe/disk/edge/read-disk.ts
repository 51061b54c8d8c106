/** Examines the database file of a member on its host, whether or not its server answers. */
import { USE_SUDO } from "../../../control/tool-failure.ts";
import { ClusterError } from "../../../error.ts";
import type { HostAccess, Target } from "../../../site/targets.ts";
import type { DiskFacts } from "../../types.ts";
import { type HostReport, readHostReport } from "../host-report.ts";
import { REPORT_SCRIPT } from "../host-script.ts";
import { endOf, lastReading, type News } from "./readings.ts";

type Options = {
  readonly timeoutMs: number;
  readonly fileBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

type Place = Pick<Target, "member" | "control"> &
  HostAccess & {
    readonly path: string;
    /** The disk guard's verdict, its receipt and its admission. */
    readonly guardFiles?: readonly string[] | undefined;
  };

/** A server replaces its file when it compacts it, and can do so between two commands. */
const TRIES_MAX = 5;
/** More would delay the other answers of the host, so it is sent by a command of its own. */
const NEWS_BYTES_MAX = 2 << 20;
const REPLY_BYTES_MAX = 8 * NEWS_BYTES_MAX;
const END = "\nend\n";

/** Returns the facts about a disk. @throws ClusterError or RunnerError if it is not known whether the file exists or what it holds. */
export async function readDisk(place: Place, options: Options): Promise<DiskFacts> {
  let before: HostReport | undefined;
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const [report, news] = await askHost(place, options);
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
  throw new ClusterError("LIMIT", `${place.path} was replaced during every attempt to read it; try again`);
}

/** The report brings what the file has gained since its last reading. If that fails, the usual transfer follows and says why. */
async function askHost(place: Place, options: Options): Promise<[HostReport, News | undefined]> {
  const { runner, path, control = "", guardFiles = [], isPod = false, seesNode } = place;
  const { timeoutMs, signal, fileBytesMax = NEWS_BYTES_MAX } = options;
  const { stat, inspection, seam } = lastReading(place) ?? {};
  const known = inspection === undefined || seam === undefined ? 0 : endOf(inspection) - seam.length;
  const bytesMax = runner.name === "local" ? 0 : Math.floor(Math.min(fileBytesMax, NEWS_BYTES_MAX));
  const args = [
    "-c",
    REPORT_SCRIPT,
    "ovnha",
    path,
    control,
    stat?.stamp ?? "",
    `${known}`,
    `${bytesMax}`,
    ...guardFiles,
  ];
  const chunks: Uint8Array[] = [];
  let received = 0;
  const onStdout = (chunk: Uint8Array): void => {
    received += chunk.length;
    if (received > REPLY_BYTES_MAX)
      throw new ClusterError(
        "LIMIT",
        `cannot examine ${path}: the output from ${runner.name} exceeds the limit of ${REPLY_BYTES_MAX / 2 ** 20} MiB`,
      );
    chunks.push(chunk);
  };
  const sentMs = Date.now();
  const [outcome] = await Promise.allSettled([
    runner.run("sh", args, { timeoutMs, signal, onStdout, readsOnly: true, printsText: true }),
  ]);
  const all = Buffer.concat(chunks);
  const isWhole = all.includes(END);
  if (outcome.status === "rejected" && (!isWhole || signal?.aborted === true)) throw outcome.reason;
  if (outcome.status === "fulfilled" && !isWhole && outcome.value.exitCode !== 0) {
    const reason = outcome.value.stderr.trim().slice(-500) || `exit code ${outcome.value.exitCode}`;
    throw new ClusterError(
      "RUNNER",
      `cannot examine ${path}: ${reason}; check the path. If permission was denied, ${USE_SUDO}`,
    );
  }
  const end = isWhole ? all.indexOf(END) + END.length : all.length;
  const report = withClock(readHostReport(all.toString("utf8", 0, end), path, isPod, seesNode), sentMs, Date.now());
  const start = all.indexOf("\n", end) + 1;
  const news = { offset: Number(all.toString("utf8", end, start)), bytes: all.subarray(start) };
  return [report, start > 0 && news.offset + news.bytes.length === report.stat?.sizeBytes ? news : undefined];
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
  news: News | undefined,
  options: Options,
): Promise<DiskFacts> {
  const { pid, facts, stat } = report;
  if (stat === undefined) return facts;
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
