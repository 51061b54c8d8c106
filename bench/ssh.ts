/**
 * The built `ovnha status` and `ovnha doctor` over ssh, on the lab of hosts. Every run logs in to every member, as does the rival.
 * A login is most of the rival's time, so `status` is measured with the cheap key exchange of the lab and with that of OpenSSH.
 */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { waitFor } from "@ovnha/testkit";
import { type Lab, startLab } from "@ovnha/testkit/lab";
import { OVNHA } from "./support/programs.ts";
import { median, type Row, verdict } from "./support/table.ts";

const ROUNDS = 5;
/** Runs its arguments, and prints the microseconds that they took. The way into the operator's machine does not count. */
const TIMED = 'start=$(date +%s%N); "$@" >/dev/null || exit; echo $(( ($(date +%s%N) - start) / 1000 ))';
/** It fails if one login does, because a refusal is faster than a login. */
const SSH_EACH = `for host; do ssh -o BatchMode=yes "root@$host" true & set -- "$@" $!; shift; done
for pid; do wait "$pid" || exit; done`;
const PROCESSES_MAX = 40;
const PROGRAM = "/root/ovnha.mjs";

export async function run(): Promise<Row[]> {
  await using lab = await startLab();
  await lab.operator.meet(lab.member("m1"));
  // Without a backup, doctor ends with a warning.
  await lab.operator.must("backup", "take");
  copyFileSync(OVNHA, lab.operator.host.path(PROGRAM));
  const rival = ["sh", "-c", SSH_EACH, "sh", ...lab.members.map(({ address }) => address)];
  const ovnha = (word: string): string[] => ["node", PROGRAM, word];
  const [cheap = 0, cheapStatus = 0, start = 0, empty = 0] = await medians(lab, [
    rival,
    ovnha("status"),
    ovnha("--version"),
    ["node", "-e", "0"],
  ]);
  await allowEveryKeyExchange(lab, rival);
  const [usual = 0, status = 0, doctor = 0] = await medians(lab, [rival, ovnha("status"), ovnha("doctor")]);
  const [logins, ours] = [await processesOf(lab, rival), await processesOf(lab, ovnha("status"))];
  return [
    row("ovnha status over ssh, default key exchange", status, usual, 2.5),
    {
      ...row("processes that ovnha status starts on a member", ours, logins),
      ours: `${ours}`,
      theirs: `${logins}`,
      bar: `≤ ${PROCESSES_MAX}`,
      verdict: verdict(ours <= PROCESSES_MAX),
    },
    row("ovnha status over ssh, curve25519", cheapStatus, cheap),
    row("ovnha doctor over ssh, with its two pauses of 1 s", doctor, usual),
    { ...row("ovnha --version", start, empty), rival: "`node -e 0`" },
  ];
}

/** Runs the commands in turns on the operator's machine, and returns the median of each in ms. */
async function medians(lab: Lab, commands: readonly (readonly string[])[]): Promise<number[]> {
  const times = commands.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round++)
    for (const [index, command] of commands.entries())
      times[index]?.push(Number(await lab.operator.host.run("sh", "-c", TIMED, "sh", ...command)) / 1_000);
  return times.map(median);
}

/** Returns the most processes that a command starts on one member. Each host numbers its own, and the last number ends /proc/loadavg. */
async function processesOf(lab: Lab, command: readonly string[]): Promise<number> {
  const lastIds = (): Promise<number[]> =>
    Promise.all(lab.members.map(async (host) => Number((await host.run("cat", "/proc/loadavg")).split(" ").at(-1))));
  const startedBy = async (work: () => unknown): Promise<number> => {
    const before = await lastIds();
    await work();
    return Math.max(...(await lastIds()).map((id, index) => id - (before[index] ?? 0)));
  };
  // Reading the number takes processes too.
  return (await startedBy(() => lab.operator.host.run(...command))) - (await startedBy(() => {}));
}

async function allowEveryKeyExchange(lab: Lab, logIn: readonly string[]): Promise<void> {
  for (const host of lab.members) {
    const path = host.path("etc/ssh/sshd_config");
    writeFileSync(path, readFileSync(path, "utf8").replace(/^KexAlgorithms .*\n/m, ""));
    await host.run("sh", "-c", 'kill -HUP "$(cat /run/sshd.pid)"');
  }
  const hasLoggedIn = (): Promise<boolean> =>
    lab.operator.host.run(...logIn).then(
      () => true,
      () => false,
    );
  await waitFor(hasLoggedIn, { what: "sshd to listen again" });
}

function row(promise: string, ours: number, theirs: number, ratioMax?: number): Row {
  return {
    promise,
    rival: "ssh true on each member, side by side",
    ours: `${ours.toFixed(0)} ms`,
    theirs: `${theirs.toFixed(0)} ms`,
    ratio: (ours / theirs).toFixed(2),
    bar: ratioMax === undefined ? "" : `≤ ${ratioMax}`,
    verdict: ratioMax === undefined ? "measured" : verdict(ours <= ratioMax * theirs),
  };
}
