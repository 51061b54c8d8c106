/** Gives a site its history with the real tools and a real ovn-northd, and makes the inputs of a group. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand, waitFor } from "@ovnha/testkit";
import { commitWrite, type JudgedServer, rowsOf } from "@ovnha/testkit/judge";
import { expect } from "vitest";
import { FIRST_NORTHBOUND, FIRST_SOUTHBOUND, LATER_NORTHBOUND } from "./content.ts";
import { BOTH, type Group, type Key } from "./form.ts";
import type { Site } from "./site.ts";

type Rows = Readonly<Record<Key, readonly string[]>>;
/** The rows that the original servers had at the time $EARLY, and from the time $LATE on. */
export type History = { readonly early: Rows; readonly last: Rows };
type Clusters = Readonly<Record<Key, readonly JudgedServer[]>>;

/** Fills the site, runs the group's script, and saves the result. It sets the variables EARLY and LATE to Unix times in seconds. */
export async function makeHistory(site: Site, group: Group): Promise<History> {
  const clusters = await (group.isStandalone ? startStandalone(site) : startClusters(site));
  await writeThroughNorthd(site, clusters, FIRST_NORTHBOUND);
  await runTool("ovn-sbctl", clusters.sb, FIRST_SOUTHBOUND);
  const follower = group.hasContinuousBackup && site.start("exec ovnha backup take --follow");
  const early = await settledRows(site, clusters, group);
  site.variables["EARLY"] = await passWholeSecond();

  await writeThroughNorthd(site, clusters, LATER_NORTHBOUND);
  site.variables["LATE"] = await passWholeSecond();
  // The judge's writes follow that time, so every log and the continuous backup cover it.
  const last = await settledRows(site, clusters, group);
  for (const key of BOTH) expect(last[key], `the later writes must change ${key}`).not.toEqual(early[key]);

  const { code, output } = await site.start(group.inputs).ended;
  expect(code, output).toBe(0);
  if (follower) {
    follower.signal("SIGTERM");
    expect(await follower.ended).toMatchObject({ code: 0 });
  }
  await site.save();
  return { early, last };
}

async function startClusters(site: Site): Promise<Clusters> {
  await site.startServers(BOTH);
  return { nb: site.judged("nb"), sb: site.judged("sb") };
}

async function startStandalone(site: Site): Promise<Clusters> {
  for (const key of BOTH) {
    const server = site.lab.server("m1", key);
    await runCommand("ovsdb-tool", ["create", server.file, server.schema]);
    await server.service("start");
  }
  return { nb: site.judged("nb").slice(0, 1), sb: site.judged("sb").slice(0, 1) };
}

function remotesOf(cluster: readonly JudgedServer[]): string {
  return cluster.map(({ socket }) => `unix:${socket}`).join();
}

/** Runs the commands in one transaction. */
function runTool(
  tool: "ovn-nbctl" | "ovn-sbctl",
  cluster: readonly JudgedServer[],
  commands: readonly (readonly string[])[],
  options: readonly string[] = [],
): Promise<string> {
  const args = commands.flatMap((command) => ["--", ...command]);
  return runCommand(tool, [`--db=${remotesOf(cluster)}`, ...options, ...args], 60_000);
}

/** ovn-northd runs only during the write, so that it cannot change a row after the rows were recorded. */
async function writeThroughNorthd(
  site: Site,
  clusters: Clusters,
  commands: readonly (readonly string[])[],
): Promise<void> {
  const remotes = `--ovnnb-db=${remotesOf(clusters.nb)} --ovnsb-db=${remotesOf(clusters.sb)}`;
  const northd = site.start(`exec ovn-northd -vsyslog:off --unixctl=${site.lab.folder}/northd.ctl ${remotes}`);
  await runTool("ovn-nbctl", clusters.nb, commands, ["--wait=sb"]);
  northd.signal("SIGTERM");
  await northd.ended;
}

/** Returns the rows, once every member and the continuous backup have them. */
async function settledRows(site: Site, clusters: Clusters, { hasContinuousBackup }: Group): Promise<Rows> {
  const ofDatabase = async (key: Key): Promise<string[]> => {
    const marker = await commitWrite(clusters[key]);
    if (hasContinuousBackup)
      await waitFor(() => isInContinuousBackup(site, marker), { what: `the continuous backup to store ${key}` });
    return rowsOf(clusters[key][0] as JudgedServer);
  };
  const [nb, sb] = await Promise.all([ofDatabase("nb"), ofDatabase("sb")]);
  return { nb, sb };
}

function isInContinuousBackup({ home }: Site, text: string): boolean {
  const directory = join(home, "backups/continuous");
  const files = readdirSync(directory).filter((name) => name.endsWith(".db"));
  return files.some((name) => readFileSync(join(directory, name), "utf8").includes(text));
}

/** Returns a time after all writes so far, and before all that follow. It is a whole second, so that every time format can express it. */
async function passWholeSecond(): Promise<string> {
  const seconds = Math.floor(Date.now() / 1_000) + 1;
  await waitFor(() => Date.now() > seconds * 1_000, { what: "the next second" });
  return String(seconds);
}
