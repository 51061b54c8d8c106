/**
 * `ovnha doctor` on a healthy site, beside the version before its look-ups, and on a large site whose ovn-northd is blocked.
 * `MEGABYTES=10` chooses the size of both large databases together.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { runCommand, waitFor } from "@ovnha/testkit";
import { findBaseline } from "./support/baseline.ts";
import { makeBothDatabases } from "./support/both-databases.ts";
import { type Lab, LIMIT_MS, memoryRow, numbersOf, startLargeSite, startNorthd } from "./support/large-site.ts";
import { OVNHA, type Usage } from "./support/programs.ts";
import { timerMsOf } from "./support/recoveries.ts";
import { atMost, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const BASELINE = "3bcfa19";
const PEAK_MEMORY = new URL("children/peak-memory.mjs", import.meta.url).href;
const [MEGABYTES = 135] = numbersOf("MEGABYTES", [135]);
const ROUNDS = { healthy: 11, blocked: 3 };

export async function run(): Promise<Row[]> {
  return [await onHealthySite(), await onBlockedSite()];
}

async function onHealthySite(): Promise<Row> {
  const { program } = findBaseline(BASELINE);
  await using lab = await startLargeSite(await makeBothDatabases(2), timerMsOf(2));
  await startNorthd(lab.site.members);
  await nbctl(lab, "--wait=sb sync");
  const wallMs = (each: string): number => {
    const { usage, code, report } = doctor(lab, each);
    if (code !== 0) throw new Error(`${each} finds a fault on the healthy site:\n${report}`);
    return usage.wallMs;
  };
  const rounds = Array.from({ length: ROUNDS.healthy }, () => ({ theirs: wallMs(program), ours: wallMs(OVNHA) }));
  return roundsRow({
    promise: "doctor on a healthy site: wall time",
    rival: `doctor of ${BASELINE}`,
    ours: rounds.map(({ ours }) => ours),
    theirs: rounds.map(({ theirs }) => theirs),
    show: seconds,
    goal: atMost(1.1),
  });
}

/** A static MAC binding that outlives its router blocks the ovn-northd of OVN 23.03. */
async function onBlockedSite(): Promise<Row> {
  const contents = await makeBothDatabases(MEGABYTES);
  await using lab = await startLargeSite(contents, timerMsOf(MEGABYTES));
  const members = lab.site.members.slice(0, 1);
  await startNorthd(members);
  await nbctl(lab, "lr-add edge -- lrp-add edge uplink 02:00:00:00:00:01 192.0.2.1/24");
  await nbctl(lab, "--wait=sb static-mac-binding-add uplink 192.0.2.254 02:00:00:00:00:fe");
  await nbctl(lab, "lr-del edge");
  const log = join(dirname(members[0]?.databases.nb.file ?? ""), "ovn-northd.log");
  const isBlocked = (): boolean => readFileSync(log, "utf8").includes("referential integrity");
  await waitFor(isBlocked, { what: "ovn-northd to be blocked", deadlineMs: LIMIT_MS });
  const runs = Array.from({ length: ROUNDS.blocked }, () => {
    const { usage, report } = doctor(lab, OVNHA);
    if (!report.includes("Static_MAC_Binding")) throw new Error(`doctor does not name the blocking row:\n${report}`);
    return { wallMs: usage.wallMs, cpuMs: 0, peakMB: (usage.rssMiB * 2 ** 20) / 1e6 };
  });
  const size = `${(statSync(contents.sb).size / 1e6).toFixed(0)} MB Southbound`;
  return memoryRow("doctor with a blocked ovn-northd", size, runs);
}

function nbctl({ site }: Lab, command: string): Promise<string> {
  const remotes = site.members.map((member) => member.remotes.nb).join(",");
  return runCommand("ovn-nbctl", [`--db=${remotes}`, ...command.split(" ")], LIMIT_MS);
}

function doctor({ path, folder }: Lab, program: string): { usage: Usage; code: number | null; report: string } {
  const env = { ...process.env, XDG_STATE_HOME: join(folder, "state") };
  const args = ["--import", PEAK_MEMORY, program, "doctor", "--site", path];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: "utf8", env });
  return { usage: JSON.parse(stderr.trim().split("\n").at(-1) ?? "") as Usage, code: status, report: stdout };
}
