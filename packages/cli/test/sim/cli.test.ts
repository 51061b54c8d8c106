/** `ovnha sim`: what it prints, what it refuses, and how it ends. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { VERB_NAMES } from "@ovnha/simulator/internal/core";
import { parsed, run, runWith } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-sim-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const file = (name: string): string => join(folder, name);
const sim = (...args: readonly string[]): ReturnType<typeof run> => run("sim", ...args);
const textOf = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test.each([
  ["again.html", "run", "s1", "--until", "5s"],
  ["again.mmd", "run", "s1", "--until", "5s"],
  ["again.ndjson", "run", "s1", "--until", "5s"],
  ["again.yaml", "plan", "--down", "6s", "--wait", "8s", "--seeds", "1"],
  ["again.svg", "plan", "--down", "6s", "--wait", "8s,9s", "--seeds", "1"],
])("--write replaces its own %s, and no other file", async (name, ...args) => {
  const write = () => sim(...args, "--write", file(name));
  const { code } = await write();
  expect([code < 64, (await write()).code]).toEqual([true, code]);
  const edited = `# Mine\n${readFileSync(file(name), "utf8")}`;
  writeFileSync(file(name), edited);
  expect(await write()).toMatchObject({ code: 64, err: expect.stringContaining("Remove it") });
  expect(readFileSync(file(name), "utf8")).toBe(edited);
});

test("a scenario that real servers cannot run is refused, also where there are none", async () => {
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await sim("twin", "s18")).toMatchObject({
    code: 64,
    out: "",
    err: expect.stringContaining("s18-power-loss cannot run on real servers here"),
  });
});

test.each<[string[], string | RegExp]>([
  [["replay", "s1"], "`ovnha sim replay s1 --shrink --save FILE`"],
  [["replay", "nothing.yaml"], /"nothing\.yaml".*ovnha sim list/],
  [["replay", "s5", "--shrink", "--save", "/proc/x.yaml"], "--save /proc/x.yaml: cannot write"],
  [["replay", "s5", "--shrink", "--towards", "glory"], /--towards glory: .*permanent/],
  [["sweep", "s1", "--faults", "3"], /--faults .* s1/],
  [["sweep", "s1", "--identity-faults"], /--identity-faults .* s1/],
  [["sweep", "--save", "no-such-folder/a.yaml"], "no-such-folder does not exist"],
  [["sweep", "--every-state", "--members", "9"], /--members 9: --every-state .* 2 to 5/],
  [["sweep", "--every-state", "colour=1"], 'unknown limit "colour"'],
  [["sweep", "--every-state", "wipes=9"], /wipes .* 0 to 3/],
  [["run", "s5-wipe-roling"], "s5-wipe-rolling?"],
  [["run", "mixed-versions"], "s20-mixed-versions?"],
  [["run", "s1", "--write", "/proc/x.html"], "--write /proc/x.html: cannot write"],
  [["run", "s1", "--write", "no-such-folder/a.html"], "no-such-folder does not exist"],
  [["run", "s1", "--write", "a.pdf"], /--write a\.pdf: .*\.html.*\.mmd.*\.ndjson/],
  [["run", "s1", "--write", folder], /\.html.*\.mmd.*\.ndjson/],
  [["page", "--write", "package.json"], /--write package\.json: .*\.html/],
  [["page", "--write", "no-such-folder/a.html"], "no-such-folder does not exist"],
  [["page", "nothing.yaml", "--write", join(folder, "none.html")], /"nothing\.yaml".*ovnha sim list/],
  [["run", "nothing.yaml"], /"nothing\.yaml".*ovnha sim list/],
  [["run", "s1", "--seed", "x"], "whole number"],
  [["run", "s1@1.0"], "1.0"],
  [["run", "s1@3.8.0"], "unknown Open vSwitch version 3.8.0"],
  [["run", "s1", "--compare", "colour=red"], '"colour=red"'],
  [["run", "s5", "--compare", "members=2"], "members=2: "],
  [["twin", "s18"], "s18-power-loss cannot run on real servers here"],
  [["odds", "--zones", "2,x"], "whole number"],
  [["odds", "--zones", "3,2", "--members", "3"], /--members 3 .*--zones.* 5\b/],
  [["odds", "--zone-availability", "140%"], "Expected a percentage"],
  [["timer", "--stall", "2s", "--stall-p99", "1s"], /--stall-p99 .* --stall\b/],
  [["timer", "--stall", "0s"], "median must be above 0"],
  [["plan", "m9"], /"m9".* m1 to m3/],
  [["plan", "m2", "m2"], "the plan restarts m2 twice"],
  [["plan", "m1,m2,m1"], "the plan restarts m1 twice"],
  [["plan", "--down", "40"], "Expected a duration"],
  [["plan", "--down", "5s,healthy"], '"healthy": Expected a duration'],
  [["plan", "--down", "2h,5s"], "2h"],
  [["plan", "--wait", "5s,soon"], '"soon": Expected a duration'],
  [["plan", "--wait", "helthy"], '"healthy" or "joined"'],
  [["plan", "--how", "shout"], 'stop method "shout"'],
  [["plan", "--kick"], 'add "wipe"'],
  [["plan", "--ovs", "9.9"], /9\.9.* 2\.13 to 2\.17, 3\.0 to 3\.7, 4\.0, main, kube-ovn/],
  [["plan", "--write", "/proc/x.svg"], "--write /proc/x.svg: cannot write"],
  [["plan", "--status", "package.json"], "--status package.json: "],
])("sim %j is wrong usage", async (args, complaint) => {
  const { code, err } = await sim(...args);
  expect(err).toMatch(complaint);
  expect(code).toBe(64);
});

test.each<[RegExp, ...string[]]>([
  [/"s5-wipe-rolling".*"3\.1\.0".*"seed":1\}/, "page", "s5@3.1.0"],
  [/"s1-consecutive-restarts".*"seed":4\}/, "run", "s1", "--seed", "4", "--until", "0s"],
  [/"schedule":\[.*"m1"/, "plan", "m1", "--down", "1s", "--wait", "3s", "--seeds", "2"],
  [/"map":\{"waits":\[5000,6000\]/, "plan", "m1", "--down", "1s", "--wait", "5s,6s", "--seeds", "2"],
])("a page that opens with %s is written by sim %s", async (opening, ...args) => {
  await sim(...args, "--write", file("opens.html"));
  expect(/id="opening">(.*?)<\/script>/.exec(readFileSync(file("opens.html"), "utf8"))?.[1]).toMatch(opening);
});

test("sim page prints the page to a pipe, and not to a terminal", async () => {
  const { code, out } = await sim("page");
  expect({ code, isPage: /^<!doctype html>.*<\/html>\n$/s.test(out) }).toEqual({ code: 0, isPage: true });
  const refused = await runWith({ isTerminal: true }, "sim", "page");
  expect(refused).toMatchObject({ code: 64, err: expect.stringMatching(/--write\s+simulator.html/) });
});

describe("run", () => {
  test("prints the verdict, and writes the pictures", async () => {
    const files = ["a.html", "a.mmd", "a.ndjson"].map(file);
    const { code, out } = await sim("run", "s5", "--story", "--write", ...files);
    expect(code).toBe(0);
    expect(out).toMatch(/^PERMANENT /);
    expect(out).toContain("as expected");
    expect(out).toMatch(/cause +2 .* 3 .* 3 stale .* m1, m2 and m3/);
    const [html = "", mermaid = "", events = ""] = files.map((path) => readFileSync(path, "utf8"));
    expect(html).toMatch(/id="opening">\{"scenario":.*"s5-wipe-rolling".*"seed":1\}/);
    expect(mermaid).toContain("sequenceDiagram");
    for (const line of events.trim().split("\n").slice(0, 50)) expect(JSON.parse(line)).toHaveProperty("atUs");
  });

  test("does not call a run without a writer safe", async () => {
    writeFileSync(file("idle.yaml"), "version: 1\nname: idle\nclients: []\nschedule: [{ at: 1s, stop: m2 }]\n");
    expect((await sim("run", file("idle.yaml"))).out).toMatch(/^not evaluated .*no writes/);
  });

  test("accepts a name in capitals, and says if it ends before the first step", async () => {
    const { code, err } = await sim("run", "S1", "--until", "5s", "--write", file("early.html"));
    expect(code).toBe(0);
    expect(err).toMatch(/ 5\.0 s.* s1-consecutive-restarts .*\d+ s.*--until/);
    expect((await sim("run", "S4")).err).toBe("");
  });

  test("compares a scenario with itself under other settings", async () => {
    const { code, out } = await sim("run", "s14", "--compare", "3.1.0", "--seeds", "5");
    expect(code).toBe(0);
    expect(out).toMatch(/^With 3\.1\.0, .* of 5 runs[\s\S]*outage, p50/);
  });
});

describe("plan", () => {
  test("a table of several waits, and its picture", async () => {
    const picture = file("a.svg");
    const axes = ["--wait", "joined,2s", "--down", "10s,3s", "--seeds", "3"];
    const { code, out } = await sim("plan", "m1", "m2", "m3", ...axes, "--wipe", "--write", picture);
    expect(code).toBe(0);
    expect(out).toMatch(
      /\nRestart m1, m2, m3 in a 3-member .*terminate\), disks wiped; election timer 1s, OVS 3.7.1\n/,
    );
    expect(out).toMatch(/wait \\ down +3s +10s\n2s +FATAL +FATAL\njoined +FATAL +FATAL\nminimum wait +- +-\n/);
    expect(out).toMatch(/^Wait until each wiped member has rejoined .* removed\. No fixed/);
    expect(readFileSync(picture, "utf8")).toMatch(/^<svg/);
  });

  test.each<[what: string, code: number, ...args: string[]]>([
    ["an outage that is longer than acceptable", 1, "--wait", "2s", "--target", "1s"],
    ["a lost quorum", 2, "--wait", "joined", "--wipe"],
    ["a fixed wait between wiped members", 1, "--wait", "60s", "--wipe", "--kick", "--timer", "5s"],
    ["a leader that hands over", 0, "--how", "exit", "--target", "1s"],
  ])("%s ends with %i", async (_what, code, ...args) => {
    const plan = ["plan", "m1", "m2", "m3", "--down", "6s", "--seeds", "2"];
    expect((await sim(...plan, ...args)).code).toBe(code);
  });

  test("one question has one number, in the first sentence of a plan and of a table", async () => {
    const question = ["plan", "--members", "5", "--down", "9s", "--seeds", "1", "--how", "exit"];
    const sentence = "Wait at least 10 s .* down for 9 s.* only one member is down";
    expect(await sim(...question)).toMatchObject({ code: 0, out: expect.stringMatching(`^${sentence}`) });
    const table = await sim(...question, "--wait", "6s,20s");
    expect(table.out).toMatch(new RegExp(`^${sentence}[^]*\\nminimum wait +10s\\n`));
    // Five members take writes while two are down, but the rule allows only one.
    const tooSoon = await sim(...question, "--wait", "6s");
    expect(tooSoon).toMatchObject({ code: 1, out: expect.stringMatching(`^Do not follow this plan\\. ${sentence}`) });
  });

  test("a plan that leaves a ghost is not called safe", async () => {
    const { code, out } = await sim("plan", "m3", "--members", "5", "--down", "3s", "--wipe", "--seeds", "1");
    expect(code).toBe(1);
    expect(out).toMatch(/Result +not recommended: .*2 failures before .* 1 afterwards/);
    expect(out).toContain("cluster/kick");
  });

  test("the cost of a wipe is named even if nothing is lost", async () => {
    const wiped = ["plan", "m2", "--wipe", "--kick", "--down", "3s", "--seeds", "5"];
    expect((await sim(...wiped)).out).toMatch(/3 of 4 with 3 servers .* no failures/);
  });

  test("writes the plan as a scenario that run accepts", async () => {
    const path = file("plan.yaml");
    await sim("plan", "m2", "m1", "--down", "6s", "--wait", "8s", "--seeds", "2", "--write", path);
    const text = readFileSync(path, "utf8");
    expect(text).toContain("restart: m2");
    expect(text).toContain("down: 6s");
    const { code, out } = await sim("run", path);
    expect(code).toBe(0);
    expect(out).not.toContain("as expected");
  });
});

describe("replay", () => {
  test("if there is nothing to make smaller, it says what to ask for", async () => {
    const { code, err } = await sim("replay", "s5", "--shrink");
    expect(code).toBe(1);
    expect(err).toMatch(/ 1 .* s5 .*"permanent"/);
    expect(err).toContain("as the scenario expects");
    expect(err).toContain("\n  ovnha sim replay s5 --shrink --seed 1 --towards permanent\n");
    const path = file("small.yaml");
    expect((await sim("replay", "s5", "--shrink", "--towards", "permanent", "--save", path)).code).toBe(2);
    expect(readFileSync(path, "utf8")).toContain("verdict-permanent");
    const other = await sim("replay", "s5", "--shrink", "--towards", "lost-writes");
    expect(other.err).toMatch(/"permanent".*"lost-writes"/);
    const again = await sim("replay", path, "--tries", "1", "--json");
    expect([again.code, parsed(again.out)["outcome"]]).toEqual([2, "same"]);
  });
});

test("odds explains its columns, and what zones mean", async () => {
  const never = await sim("odds", "--zones", "3,2");
  expect(never.out).toMatch(/zones never fail.*--zone-availability 99\.9%/);
  expect(never.out).toContain("there is no quorum while zone 1 (3 of 5 members) is down");
  const failing = await sim("odds", "--zones", "2,1", "--members", "3", "--zone-availability", "99.9%");
  expect(failing.out).toMatch(/2\+1 .* 2\.\d+ +\d+\.\d × /);
  expect(failing.out).toMatch(/losses: .*quorum loss/);
  expect(failing.out).toMatch(/failovers: .*only the leader fails/);
  expect(failing.out).not.toContain("never fail");
  expect((await sim("odds", "--zones", "1,1,1", "--zone-availability", "99.9%")).out).toContain(
    "survives the outage of any",
  );
});

test("timer names its assumptions, keeps a timer that is long enough, and bounds what is rare", async () => {
  const guessed = (await sim("timer", "--rtt", "8ms", "--stall", "2s")).out;
  expect(guessed).toMatch(/^Raise .* 67200 ms/);
  expect(guessed).toMatch(/ 20s .*10 × --stall.*--stall-p99/);
  expect(guessed).toContain("grep -E 'Unreasonably long|compaction took' ");
  expect(guessed).toMatch(/\b24 .*one in 100 days/);
  expect(guessed).toMatch(/ 2s\b.* 3000 ms/);
  expect(guessed).toMatch(/\n {2}ovnha timer nb 67200ms\n$/);
  const good = (await sim("timer", "--stall", "100ms", "--now", "5s")).out;
  expect(good).toMatch(/^Keep .* 5s\. .* 3\d00 ms/);
  expect(good).not.toContain("ovnha timer nb");
  expect(parsed((await sim("timer", "--stall", "100ms", "--now", "5s", "--json")).out)["ladderMs"]).toEqual([]);
  const still = (await sim("timer", "--stall", "2s", "--stall-p99", "2s")).out;
  expect(still).toMatch(/spurious elections +fewer than one in 2738 years/);
  expect(still).not.toContain("--stall-p99");
});

test("random faults with reused ids: broken, made small, saved", async () => {
  const path = file("random.yaml");
  const { code, out } = await sim("sweep", "--seeds", "3000", "--identity-faults", "--save", path);
  expect(code).toBe(2);
  expect(out).toContain("Smallest failing schedule");
  expect(readFileSync(path, "utf8")).toMatch(/^version: 1\nname: random-faults/);
});

test("the reference of the simulator has every verb", () => {
  const reference = textOf("../../docs/library/simulator.md");
  for (const verb of VERB_NAMES) expect(reference).toMatch(new RegExp(`^\\| .*\`${verb}\`.*\\|`, "m"));
});

const SAVED = file("saved.yaml");

test.each<[row: string, ...args: string[]]>([
  ["`sim run`", "run", "s4"],
  ["`sim run --compare`", "run", "s14", "--compare", "3.1.0", "--seeds", "2"],
  ["`sim sweep`", "sweep", "s14", "--seeds", "2"],
  ["`sim sweep` without a scenario", "sweep", "--seeds", "2"],
  ["`sim sweep --every-state`", "sweep", "--every-state", "states=200"],
  ["`sim plan`", "plan", "m1", "--down", "1s", "--seeds", "2", "--wait", "3s"],
  ["`sim plan` with several times", "plan", "--wait", "5s,6s", "--down", "2s", "--seeds", "2"],
  ["`sim timer`", "timer"],
  ["`sim odds`", "odds", "--members", "3"],
  ["`sim replay --shrink`", "replay", "s5", "--shrink", "--towards", "permanent", "--save", SAVED],
  ["`sim replay`", "replay", SAVED, "--tries", "1"],
  ["`sim twin --measures`", "twin", "--measures", "--seeds", "2"],
  ["`sim list`", "list"],
])("json.md has the keys that %s prints", async (name, ...args) => {
  const printed = parsed((await sim(...args, "--json")).out);
  expect(printed.version).toBe(1);
  const row =
    textOf("../../docs/reference/json.md")
      .split("\n")
      .find((line) => line.startsWith(`| ${name} |`)) ?? "";
  expect(Object.keys(printed).filter((key) => key !== "version" && !row.includes(`\`${key}`))).toEqual([]);
});

test("the command that replay suggests keeps the file, its settings and the seed", async () => {
  const path = file("my file.yaml");
  writeFileSync(path, "version: 1\nname: mine\nschedule: [{ at: 1s, stop: m1, how: kill }]\nrun: { for: 60s }\n");
  const { err } = await sim("replay", `${path}@timer=5s`, "--shrink", "--seed", "7");
  expect(err).toContain(`ovnha sim replay '${path}@timer=5s' --shrink --seed 7 --towards `);
});

test.each([
  ["mine.yaml", "mine", "@timer=5s"],
  ["copy.yaml", "s5-wipe-rolling", ""],
  ["me@home.yaml", "mine", ""],
])("list prints the text of the file %s", async (base, name, settings) => {
  const text = `version: 1\nname: ${name}\nschedule: [{ at: 1s, mark: my own }]\n`;
  writeFileSync(file(base), text);
  expect(await sim("list", `${file(base)}${settings}`)).toMatchObject({ code: 0, out: expect.stringContaining(text) });
});

test("run wraps its warning on a narrow terminal", async () => {
  const { err } = await runWith({ isTerminal: true, columns: 60 }, "sim", "run", "s1", "--until", "1s");
  expect(err).toContain("--until");
  expect(err.split("\n").filter((line) => line.length > 60)).toEqual([]);
});
