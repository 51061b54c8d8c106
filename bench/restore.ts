/** How long clients cannot write while their cluster is restored, and when all members are back: against a script by hand. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { takeBackup } from "@ovnha/backup";
import { removeFolder, runCommand, temporaryFolder } from "@ovnha/testkit";
import { startSite } from "@ovnha/testkit/site";
import { Clients } from "./support/clients.ts";
import { connected, type Lab, runByHand } from "./support/large-site.ts";
import { makeNorthbound } from "./support/northbound.ts";
import { median, type Row, verdict } from "./support/table.ts";

const OURS = fileURLToPath(new URL("children/restore-ours.mjs", import.meta.url));
export const RIVAL = "script by hand: stop, create-cluster, start, join twice";
const ROUNDS = 5;
const LIMIT_MS = 3_600_000;

type Pause = {
  /** Until a client's write is acknowledged again. */
  readonly writesMs: number;
  /** Until all three members are connected. */
  readonly allMs: number;
};

export async function run(): Promise<Row[]> {
  const folder = temporaryFolder();
  const ours: Pause[] = [];
  const theirs: Pause[] = [];
  try {
    const content = join(folder, "northbound.db");
    await makeNorthbound(content, 0.1);
    await using lab = await startSite(content);
    await using clients = new Clients(lab.site.members.flatMap(({ remotes }) => remotes.nb ?? []));
    const { backups } = await takeBackup({ site: lab.site, into: folder });
    const backup = backups[0]?.path ?? "";
    for (let round = 0; round < ROUNDS; round++) {
      const work = join(folder, `work-${round}`);
      await clients.pauseMs();
      await runCommand(process.execPath, [OURS, lab.path, backup, work], LIMIT_MS);
      ours.push({ writesMs: await clients.pauseMs(), allMs: stoppedMs(join(work, "journal.jsonl")) });
      theirs.push(await restoreByHand(lab, clients, backup, 1_000));
    }
  } finally {
    removeFolder(folder);
  }
  return comparePauses("300 rows", ours, theirs);
}

export async function restoreByHand(lab: Lab, clients: Clients, backup: string, timerMs: number): Promise<Pause> {
  for (const member of lab.site.members) await connected(member, "nb");
  await clients.pauseMs();
  const startMs = performance.now();
  await runByHand(lab, backup, timerMs);
  const allMs = performance.now() - startMs;
  return { writesMs: await clients.pauseMs(), allMs };
}

function comparePauses(size: string, ours: readonly Pause[], theirs: readonly Pause[]): Row[] {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  const compare = (what: string, of: keyof Pause): Row => {
    const [mine, rival] = [median(ours.map((pause) => pause[of])), median(theirs.map((pause) => pause[of]))];
    return {
      promise: `restore, ${size}: ${what}`,
      rival: RIVAL,
      ours: seconds(mine),
      theirs: seconds(rival),
      ratio: (mine / rival).toFixed(2),
      bar: "≤ 1.50",
      verdict: verdict(mine <= 1.5 * rival),
    };
  };
  return [compare("time without writes", "writesMs"), compare("until all members are connected", "allMs")];
}

/** From the moment that the first server is stopped until all members are connected, by the journal. */
function stoppedMs(journal: string): number {
  const events = readFileSync(journal, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as { readonly type: string; readonly step?: string; readonly atMs: number });
  const begun = events.find(({ type, step }) => type === "begun" && step?.startsWith("stop"));
  const done = events.findLast(({ type, step }) => type === "done" && step?.startsWith("verify."));
  if (begun !== undefined && done !== undefined) return done.atMs - begun.atMs;
  const steps = [...new Set(events.flatMap(({ step }) => step ?? []))];
  throw new Error(
    `${journal} has no step that stops the servers, or none that starts them; it has ${steps.join(", ")}`,
  );
}
