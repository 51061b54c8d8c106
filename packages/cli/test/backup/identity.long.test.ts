/** Random histories on real servers and a real bucket. Every command must agree with the generator about whose data is whose. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Keeper, type KeeperDecision, stateFolder } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { firstRows } from "@ovnha/testkit/loopback/content";
import { realS3, startS3Server } from "@ovnha/testkit/s3";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal, runWith } from "../support/terminal.ts";

const SWITCHES = 30;
const HISTORIES = Number(process.env["OVNHA_HISTORIES"] ?? 4);

/** A site, with the generator's own record of it. */
class History {
  /** Numbers the data that belongs to the site. Only an accepted reinstallation changes it. */
  siteData = 0;
  /** Numbers the data on the members. Each bootstrap begins new data. */
  runningData = 0;
  bootstraps = 0;
  switches = SWITCHES;
  /** The data of each backup, by file name, the oldest first. */
  readonly backups = new Map<string, number>();
  /** The last write that a backup of the site's data has. */
  lastWrite = "";
  readonly lab: Loopback;
  readonly other: Loopback;
  readonly offsite: string;

  constructor(lab: Loopback, other: Loopback, offsite: string) {
    this.lab = lab;
    this.other = other;
    this.offsite = offsite;
    for (const { folder, path } of [lab, other]) {
      const backups = join(folder, "backups");
      mkdirSync(backups);
      writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), backups, offsite }));
    }
  }

  get isReplaced() {
    return this.runningData !== this.siteData;
  }

  get lastOwnBackup() {
    return [...this.backups].findLast(([, data]) => data === this.siteData)?.[0];
  }

  terminalOptions(lab = this.lab) {
    return { environment: { ...(process.env as Record<string, string>), ...lab.environment }, variationsMax: 1 };
  }

  async run(command: string, lab = this.lab) {
    const { code, out, err } = await runWith(
      this.terminalOptions(lab),
      ...command.split(" "),
      "--site",
      lab.path,
      "--json",
    );
    return { code, json: out === "" ? undefined : JSON.parse(out), output: `${command}\n${out.slice(0, 3_000)}${err}` };
  }

  /** Takes a backup that has the switch "edge", which is then deleted. */
  async take(lab = this.lab) {
    const [server, table] = [lab.server("m1"), "Logical_Switch"];
    const remove = { op: "delete", table, where: [["name", "==", "edge"]] };
    const isOwn = lab === this.lab && !this.isReplaced;
    if (isOwn) this.lastWrite = `write-${this.backups.size}`;
    const names = isOwn ? ["edge", this.lastWrite] : ["edge"];
    await server.transact([remove, ...names.map((name) => ({ op: "insert", table, row: { name } }))]);
    const taken = await this.run(lab === this.lab ? "backup take" : "backup take --accept rows-lost", lab);
    await server.transact([remove]);
    this.backups.set(basename(taken.json.backups[0].path), lab === this.lab ? this.runningData : -1);
    return taken;
  }

  async wipe(switches: number) {
    const { lab } = this;
    for (const member of lab.members) await fault(lab, "wiped", member);
    for (const { file } of lab.servers("nb")) {
      rmSync(join(file, ".."), { recursive: true });
      mkdirSync(join(file, ".."));
    }
    await fault(lab, "second-bootstrap", "m1");
    await lab.server("m1").transact(firstRows("nb", switches));
    for (const member of lab.members.slice(1)) await lab.server(member).join();
    this.runningData = ++this.bootstraps;
  }

  async repair(command: string) {
    const { code, output } = await this.run(`${command} --yes`);
    expect(code, output).toBe(0);
    this.runningData = this.siteData;
    const select = { op: "select", table: "Logical_Switch", where: [["name", "==", this.lastWrite]] };
    expect(JSON.stringify(await this.lab.server("m1").transact([select]))).toContain(this.lastWrite);
    // A restore takes a backup of its own, which the record does not have.
    expect((await this.take()).code).toBe(0);
  }

  restoreCommand() {
    return `restore --accept ${this.isReplaced ? "second-cluster" : "still-alive"} --work ${this.lab.folder}/work-${this.backups.size}`;
  }
}

const EVENTS = {
  wipe: (history) => history.wipe(1),
  "wipe and refill": (history) => history.wipe(history.switches),
  restore: (history) => history.repair(history.restoreCommand()),
  async recover(history) {
    if (!history.isReplaced) await history.wipe(1);
    await history.repair("recover --accept second-cluster");
  },
  async "interrupted restore"(history) {
    const { lab } = history;
    const terminal = fakeTerminal(history.terminalOptions());
    const out = (text: string) => {
      terminal.out(text);
      if (lab.servers("nb").some(({ file }) => !existsSync(file))) terminal.abort();
    };
    const args = [...history.restoreCommand().split(" "), "--yes", "--site", lab.path];
    await runOvnha(args, { ...terminal, out, err: out });
    expect(terminal.signal.aborted, terminal.text()).toBe(true);
    await history.repair("recover --accept second-cluster");
  },
  async reinstall(history) {
    history.switches = SWITCHES / 3;
    await history.wipe(history.switches);
    await history.run("doctor --samples 1 --accept content-lost");
    history.siteData = history.runningData;
    const { code, output } = await history.take();
    expect(code, output).toBe(0);
  },
} satisfies Record<string, (history: History) => Promise<void>>;

const LOSSES = {
  "lost state": ({ lab }) => rmSync(join(lab.folder, "operator"), { recursive: true, force: true }),
  "cleared directory"({ lab }) {
    rmSync(join(lab.folder, "backups"), { recursive: true });
    mkdirSync(join(lab.folder, "backups"));
  },
  "second site": (history) => history.take(history.other),
} satisfies Record<string, (history: History) => unknown>;

const CHECKS = {
  async doctor(history) {
    const { json } = await history.run("doctor --samples 1");
    const codes = [...json.notices, ...json.verdict.databases[0].findings].map(({ code }) => code);
    expect(codes.includes("data-replaced") || codes.includes("content-lost"), `doctor: ${codes}`).toBe(
      history.isReplaced,
    );
    expect(codes).not.toContain("identity-unknown");
  },
  async keeper({ lab, isReplaced }) {
    const stop = new AbortController();
    let decision: KeeperDecision | undefined;
    const keeper = new Keeper({
      stateFolder: stateFolder(lab.site, lab.environment),
      workFolder: join(lab.folder, "keeper-work"),
      signal: stop.signal,
      onDecision: (latest) => {
        decision = latest;
      },
    });
    const hasAnswer = () => keeper.round(lab.site).then(() => decision?.code !== "identity-unknown");
    await waitFor(hasAnswer, { what: "the keeper's comparison", deadlineMs: 120_000 }).finally(() => stop.abort());
    expect(decision?.state !== "idle", `keeper: ${decision?.text}`).toBe(isReplaced);
  },
  async "take and protect"(history) {
    const taken = await history.take();
    expect(taken.json.backups[0].verified, taken.output).toBe(!history.isReplaced);
    const { json, output } = await history.run("protect --check");
    expect(typeof json.backups === "object", output).toBe(!history.isReplaced);
  },
  async recover(history) {
    const { json, output } = await history.run("recover --dry-run --accept second-cluster");
    if (history.isReplaced) expect(JSON.stringify(json.plan.steps), output).toContain(history.lastOwnBackup);
    else expect(json.plan.isDone, output).toBe(true);
  },
  async restore(history) {
    const { code, json, output } = await history.run(`${history.restoreCommand()} --dry-run`);
    expect(basename(json.plan.sources[0].path), output).toBe(history.lastOwnBackup);
    expect([code, json.plan.blockers]).toEqual([0, []]);
  },
  async "each backup"(history) {
    for (const [data, name] of new Map([...history.backups].reverse().map(([name, data]) => [data, name]))) {
      const { json } = await history.run(`${history.restoreCommand()} ${history.offsite}/${name} --dry-run`);
      const isRefused = json.plan.blockers.some(({ code }: { code: string }) => code === "SOURCE_CLUSTER");
      expect(isRefused, `restore of data ${data}: ${JSON.stringify(json.plan.blockers)}`).toBe(
        data !== history.siteData,
      );
    }
  },
  async undelete(history) {
    const { code, json, output } = await history.run(
      `undelete Logical_Switch edge --from ${history.offsite} --dry-run`,
    );
    if (history.isReplaced) expect(code, output).not.toBe(0);
    else expect([code, basename(json.plan.found.place)], output).toEqual([0, history.lastOwnBackup]);
  },
} satisfies Record<string, (history: History) => Promise<void>>;

const namesOf = <Table extends object>(table: Table) => Object.keys(table) as (keyof Table)[];

const step = fc.record({
  event: fc.constantFrom(...namesOf(EVENTS)),
  losses: fc.oneof(fc.constant(namesOf(LOSSES)), fc.subarray(namesOf(LOSSES))),
  // A command can leave state that the next one uses.
  checks: fc.shuffledSubarray(namesOf(CHECKS), { minLength: namesOf(CHECKS).length }),
});
const histories = await fc.sample(fc.noBias(fc.array(step, { minLength: 3, maxLength: 3 })), { numRuns: HISTORIES });

test
  .skipIf(realOvs() === "skip" || realS3() === "skip")
  .each(
    histories.map(
      (steps) => [steps.map(({ event, losses }) => [event, ...losses].join(" + ")).join(", then "), steps] as const,
    ),
  )("all commands agree after %s", async (_name, steps) => {
  await using s3 = await startS3Server();
  for (const [name, value] of Object.entries(s3.env)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using lab = await startLoopback({ databases: ["nb"], switches: SWITCHES });
  await using other = await startLoopback({ databases: ["nb"], switches: SWITCHES, members: 1 });
  const history = new History(lab, other, `s3://${s3.bucket}/site`);
  for (const check of ["take and protect", "doctor"] as const) await CHECKS[check](history);

  for (const [number, { event, losses, checks }] of steps.entries()) {
    await EVENTS[event](history);
    for (const loss of losses) await LOSSES[loss](history);
    for (const check of checks)
      await CHECKS[check](history).catch((cause) => {
        throw new Error(`"${check}" disagrees in step ${number + 1} (${checks.join(", ")}): ${cause.message}`, {
          cause,
        });
      });
  }
});
