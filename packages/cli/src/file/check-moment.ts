/** Whether a file can answer `ovnha file show --at`. */
import { coverageHints, coversMoment, withSiblings } from "@ovnha/backup/internal";
import { DbFileError } from "@ovnha/dbfile";
import type { Terminal } from "../terminal/terminal.ts";
import type { OpenFile } from "./find.ts";
import { dateText } from "./text.ts";

/** Throws if the file does not cover the moment, and warns if the file may have been copied before it. */
export async function checkMoment(open: OpenFile, atMs: number, { err, signal }: Terminal): Promise<void> {
  const { file, stream, isRebuilt, beginsMs } = open;
  const { path } = file;
  if (atMs > Date.now())
    err(`warning: ${dateText(atMs)} is in the future. Times are UTC unless you add a time zone, such as +01:00\n`);
  const uncovered = (hint: string): DbFileError =>
    new DbFileError("NOT_FOUND", `${path} does not cover ${dateText(atMs)}: ${hint}`);
  if (stream !== undefined && !coversMoment(stream, atMs))
    throw uncovered(coverageHints(await withSiblings({ path, state: stream }), atMs).join("; "));
  if (isRebuilt && (beginsMs === undefined || atMs < beginsMs)) {
    const since = beginsMs === undefined ? "has had no writes since then" : `begins at ${dateText(beginsMs)}`;
    throw uncovered(
      `the cluster was rebuilt, and the new Raft log ${since}. Use the continuous backup, or the previous cluster's file in ovnha-restore-ID/old on a member`,
    );
  }
  if (stream !== undefined && !open.isDamaged) return;
  const survey = await file.survey({ signal });
  const lastMs = survey.format === "joining" ? undefined : survey.lastDateMs;
  if (lastMs !== undefined && lastMs < atMs)
    err(
      `warning: showing the rows as of the file's last write, ${dateText(lastMs)}. The cluster may have newer data\n`,
    );
}
