/** Runs the file actions of plans in a directory, and asks after each command what the disk guard would say. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { compareIdentity, parseRemembered, type RememberedFile } from "@ovnha/backup/internal";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, findProfile, type Site } from "@ovnha/cluster/internal/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Plan, planReplace, planRestore } from "../../src/index.ts";
import type { Action, Step } from "../../src/plan/step.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import type { MemberFacts, RestoreFacts } from "../../src/survey/facts.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, SB, State } from "../rehearse/states.ts";
import { DOWN, makeFacts, makeSite, SOURCE } from "../support/scene.ts";
import { NEXT, plan, record, remembers, site, spares, surveyOf } from "./surveys.ts";

const IDENTITY = "/var/lib/ovnha/identity.json";
const member = (facts: MemberFacts): MemberFacts => (facts.reachable ? { ...facts, identity: IDENTITY } : facts);
const guarded = (facts: RestoreFacts): RestoreFacts => ({ ...facts, members: facts.members.map(member) });

/** The disk of a site's last member. A database file holds the identity that the guard would read from it. */
class Disk {
  readonly #root = fs.mkdtempSync(join(tmpdir(), "ovnha-guard-"));
  readonly #member: Site["members"][number];
  /** Receives the databases that may start without a file, after each command. */
  onCommand = (_unguarded: DatabaseKey[]): void => {};

  constructor(of: Site, lost: readonly DatabaseKey[], index = -1, enabled = "ovnha-check-dirs@*") {
    onTestFinished(() => fs.rmSync(this.#root, { recursive: true }));
    this.#member = of.members.at(index)!;
    for (const key of DATABASE_KEYS) this.write(this.file(key), this.identityOf(key, 1));
    this.learn();
    for (const key of lost) fs.rmSync(this.#path(this.file(key)));
    this.program("systemctl", `case $3 in ${enabled}) ;; *) exit 1;; esac`);
    // A script can be killed between its commands too.
    const note = `cat ${this.#path(IDENTITY)} >$(mktemp ${this.#root}/seen/XXXXXX) 2>/dev/null; exit $status`;
    for (const name of ["mv", "rm", "ln"]) this.program(name, `command -p ${name} "$@"; status=$?; ${note}`);
  }

  #path = (path: string): string => join(this.#root, path);
  file = (key: DatabaseKey): string => this.#member.databases[key].file;
  read = (path: string): string => (this.has(path) ? fs.readFileSync(this.#path(path), "utf8") : "");
  has = (path: string): boolean => fs.existsSync(this.#path(path));
  program = (name: string, text: string): void => this.write(`bin/${name}`, `#!/bin/sh\n${text}\n`);

  write(path: string, text: string): void {
    fs.mkdirSync(dirname(this.#path(path)), { recursive: true });
    fs.writeFileSync(this.#path(path), text, { mode: 0o755 });
  }

  identityOf(key: DatabaseKey, n: number, isStandalone = false): string {
    const ids = { cid: idOf(n), sid: idOf(10 + n), address: `tcp:10.0.0.${n}:1`, term: 9 - n, lastIndex: 9 - n };
    const kind = isStandalone ? { model: "standalone" } : { model: "clustered", ...ids };
    const stat = { path: this.file(key), sizeBytes: 1, modifiedMs: 1, inode: "1", fileSystem: "ext4" };
    return JSON.stringify({ database: DATABASE_NAMES[key], ...kind, ...stat });
  }

  #now(key: DatabaseKey): RememberedFile | undefined {
    return this.has(this.file(key)) ? JSON.parse(this.read(this.file(key))) : undefined;
  }

  #saved(key: DatabaseKey, text = this.read(IDENTITY)): RememberedFile | undefined {
    return text === "" ? undefined : parseRemembered(text, IDENTITY).files.find(({ path }) => path === this.file(key));
  }

  /** Does what the guard does before a start. */
  learn(): void {
    const files = DATABASE_KEYS.flatMap((key) => this.#now(key) ?? this.#saved(key) ?? []);
    fs.rmSync(this.#path(IDENTITY), { force: true });
    this.write(
      IDENTITY,
      JSON.stringify({ format: "ovnha-identity", formatVersion: 1, rememberedMs: 1, files }, null, 2),
    );
  }

  refused(): DatabaseKey[] {
    return DATABASE_KEYS.filter((key) => {
      const saved = this.#saved(key);
      return saved !== undefined && compareIdentity(saved, this.#now(key)).some(({ fatal }) => fatal);
    });
  }

  /** Each action runs twice, as after a resume. */
  perform(actions: readonly Action[]): void {
    for (const action of [...actions, ...actions]) {
      if (!("at" in action) || action.at !== this.#member.name) continue;
      const seen = this.#path("seen");
      fs.mkdirSync(seen);
      this.#act(action);
      const texts = fs.readdirSync(seen).map((name) => this.read(`seen/${name}`));
      fs.rmSync(seen, { recursive: true });
      for (const text of [...texts, this.read(IDENTITY)])
        this.onCommand(DATABASE_KEYS.filter((key) => !this.#now(key) && !this.#saved(key, text)));
    }
  }

  #act(action: Action): void {
    if (action.kind === "put") {
      const key = DATABASE_KEYS.find((one) => action.to.endsWith(this.file(one).replace(/.*\//, "/")))!;
      this.write(action.to, this.identityOf(key, 2, action.from.includes("standalone")));
    } else if (action.kind === "move") {
      if (!this.has(action.from) || this.has(action.to) || !this.has(action.onlyIf ?? "")) return;
      this.write(action.to, "");
      fs.renameSync(this.#path(action.from), this.#path(action.to));
    } else if (action.kind === "run" && action.command.includes(IDENTITY)) {
      const [program, ...args] = action.command;
      const words = args.map((word) => (word.startsWith("/") ? this.#path(word) : word));
      execFileSync(program, words, { env: { PATH: `${this.#path("bin")}:${process.env["PATH"]}` }, stdio: "pipe" });
    }
  }

  run(steps: readonly Step[]): void {
    for (const step of steps) {
      if (step.phase === "start" && this.refused().length === 0) this.learn();
      this.perform(step.do);
    }
  }

  undo(steps: readonly Step[]): void {
    for (const { undo } of [...steps].reverse()) this.perform(undo.kind === "actions" ? undo.actions : []);
  }
}

const wiped = (nb: number[], sb: number[]) =>
  surveyOf((state) => state.with("wiped", ...(state.database === NB ? nb : sb)), {
    member,
    history: remembers(CLUSTER),
    backups: spares({}),
  });
const restore = (name: string, more = {}): [Site, Plan] => {
  const of = makeSite(findProfile(name));
  const facts = makeFacts(() => DOWN, [SOURCE]);
  return [of, planRestore(of, guarded(facts), more)];
};
const replace = (): Plan => {
  const seen = observed(new State().with("old", 3));
  return planReplace(site, seen, guarded(hostsOf(site, seen)), "m3");
};
const northboundFirst = (): Plan => plan(wiped([1, 2, 3], [1, 2, 3]), { northboundFirst: true });

/** The last two columns are the databases that have no file before the plan, and after it. */
describe.each<[string, Site, Plan, DatabaseKey[], DatabaseKey[]]>([
  ["a rejoin", site, plan(wiped([3], [3])), ["nb", "sb"], []],
  ["a rejoin of one database", site, plan(wiped([], [3])), ["sb"], []],
  ["a rebuild", site, plan(wiped([2, 3], [2, 3])), ["nb", "sb"], []],
  ["a rebuild and a rejoin", site, plan(wiped([3], [2, 3])), ["nb", "sb"], []],
  ["a recovery from backups", site, plan(wiped([1, 2, 3], [1, 2, 3])), ["nb", "sb"], []],
  ["a recovery of Northbound alone", site, northboundFirst(), ["nb", "sb"], ["sb"]],
  ["a replacement", site, replace(), [], []],
  ...["debian", "rpm-northd", "kolla", "microovn", "kube-ovn"].map((name): [string, Site, Plan, [], []] => [
    `a restore on ${name}`,
    ...restore(name),
    [],
    [],
  ]),
])("%s", (_what, of, { steps }, lost, stillLost) => {
  const armedDisk = (): Disk => {
    const disk = new Disk(of, lost);
    disk.onCommand = (unguarded) => expect(unguarded).toEqual([]);
    return disk;
  };

  test("never leaves a member without both a file and a guard, which admits the new file in the end", () => {
    const disk = armedDisk();
    const before = DATABASE_KEYS.map((key) => disk.read(disk.file(key)));
    disk.run(steps);
    expect(DATABASE_KEYS.map((key) => disk.read(disk.file(key)))).not.toEqual(before);
    expect(disk.refused()).toEqual(stillLost);
  });

  test("nor does an undo from any step, which brings back the saved identity", () => {
    const final = steps.findIndex(({ undo }) => undo.kind === "impossible");
    for (const [index, { phase }] of steps.slice(0, final < 0 ? undefined : final).entries()) {
      if (!["move away", "place", "start"].includes(phase)) continue;
      const disk = armedDisk();
      const identity = disk.read(IDENTITY);
      disk.run(steps.slice(0, index + 1));
      disk.undo(steps.slice(0, index + 1));
      expect([disk.read(IDENTITY), disk.refused()]).toEqual([identity, lost]);
    }
  });
});

test("after an undo from another machine, the guard admits the old files", () => {
  const old = (key: DatabaseKey): string => site.members[2]!.databases[key].file.replace(/[^/]*$/, "aside/old/$&");
  const aside = (key: DatabaseKey) => [{ plan: "0000aaaa", state: "old", path: old(key), sizeBytes: 1 }];
  const withOldFiles = (facts: MemberFacts): MemberFacts => {
    const databases = DATABASE_KEYS.map((key) => [key, { ...DOWN, aside: aside(key) }]);
    return facts.reachable ? member({ ...facts, databases: Object.fromEntries(databases) }) : facts;
  };
  const survey = surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { member: withOldFiles });
  const disk = new Disk(site, []);
  for (const key of DATABASE_KEYS) disk.write(old(key), disk.identityOf(key, 3));
  disk.onCommand = (unguarded) => expect(unguarded).toEqual([]);
  const { steps } = planTakeBack(site, survey, record("done"), true);
  disk.run(steps);
  expect([disk.read(disk.file("sb")), disk.refused()]).toEqual([disk.identityOf("sb", 3), []]);
});

test("a full disk does not keep the guard from admitting the new file", () => {
  const disk = new Disk(site, ["nb", "sb"]);
  disk.program("sync", "exit 1");
  disk.run(plan(wiped([3], [3])).steps);
  expect(disk.refused()).toEqual([]);
});

describe("a guard that would block the plan's own start is lifted, but only once all files are in place", () => {
  const [kubeOvn, converted] = restore("kube-ovn", { rebuildSouthbound: true });

  test.each<[string, Plan, () => Disk, DatabaseKey[]]>([
    ["the start script converts the file", converted, () => new Disk(kubeOvn, [], 0), []],
    ["the start script creates the file", converted, () => new Disk(kubeOvn, []), []],
    [
      `one unit checks both databases, and ${SB} stays lost`,
      northboundFirst(),
      () => new Disk(site, ["nb", "sb"], -1, "ovnha-check-dirs.service"),
      ["nb", "sb"],
    ],
  ])("%s", (_what, { steps }, makeDisk, lost) => {
    const disk = makeDisk();
    const identity = disk.read(IDENTITY);
    const placed = steps.findIndex(({ id }) => id === "place") + 1;
    disk.onCommand = (unguarded) => expect(unguarded).toEqual([]);
    disk.run(steps.slice(0, placed));
    disk.onCommand = () => {};
    disk.run(steps.slice(placed));
    expect(disk.refused()).toEqual([]);
    disk.undo(steps.slice(placed));
    disk.onCommand = (unguarded) => expect(unguarded).toEqual([]);
    disk.undo(steps.slice(0, placed));
    expect([disk.read(IDENTITY), disk.refused()]).toEqual([identity, lost]);
  });
});
