/** The cluster that a plan begins with: what its members report in `cluster/status`. */
import { existsSync } from "node:fs";
import { assess, observe } from "@ovnha/cluster";
import { type LiveCluster, liveCluster } from "@ovnha/simulator/core";
import { readPasted } from "../cluster/paste-input.ts";
import { type KubernetesFlags, placeIn } from "../site/kubernetes.ts";
import { resolveSite } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export async function liveOfSite(terminal: Terminal, flags: KubernetesFlags): Promise<LiveCluster> {
  const site = await resolveSite({ ...placeIn(flags) }, terminal);
  const observation = await observe(site, { signal: terminal.signal });
  return liveCluster({ observation, verdict: assess(observation, { expected: site.expected }) });
}

/** The files may have any number of statuses, in any form that `ovnha doctor FILE` reads. A plan is for one database. */
export async function liveOfFiles(terminal: Terminal, files: readonly string[], db?: string): Promise<LiveCluster> {
  const absent = files.find((file) => file !== "-" && !existsSync(file));
  if (absent !== undefined)
    throw new UsageError(`--status ${absent}: no such file; pass a file that contains cluster/status output`);
  const { names, report } = await readPasted(files, terminal, db === undefined ? undefined : [db]);
  if (db !== undefined && report.statuses.length === 0)
    throw new UsageError(
      `--db ${db}: the input has no cluster/status output for this database; add that output, or omit --db`,
    );
  // With --db, a file may have only the other database.
  const empty = names.find((name) => db === undefined && report.statuses.every(({ source }) => source !== name));
  if (empty !== undefined) {
    const error = report.errors.find(({ source }) => source === empty);
    const remedy = error?.meaning ?? 'Pass the output of "ovs-appctl -t SOCKET cluster/status DATABASE".';
    throw new UsageError(`--status ${empty}: ${error?.text ?? "no cluster/status output found"}. ${remedy}`);
  }
  const problems = report.statuses.flatMap(({ source, line, cut, skipped }) => {
    const place = `--status ${source}: the cluster/status output at line ${line}`;
    if (skipped?.reason === "repeated") return [`${place} is ignored: ${skipped.text}`];
    return cut === undefined ? [] : [`${place} is incomplete: ${cut}`];
  });
  const databases = Map.groupBy(report.statuses, ({ database }) => database);
  // A list that lacks a server would give a plan for a smaller cluster.
  if (databases.values().some((statuses) => statuses.every(({ cut }) => cut !== undefined)))
    throw new UsageError(`${problems.join("; ")}; pass the complete cluster/status output`);
  const live = liveCluster(report);
  if (databases.size > 1)
    problems.push(
      `simulating only ${live.database}, because no other database is worse off. The input also contains ${[...databases.keys()].filter((name) => name !== live.database).join(", ")}. Use --db to select another database.`,
    );
  for (const problem of problems) print({ ...terminal, out: terminal.err }, `ovnha: warning: ${problem}\n`);
  return live;
}
