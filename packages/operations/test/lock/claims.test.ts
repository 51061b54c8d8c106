/** The operation lock on real folders, through a real shell. */
import { chmodSync, mkdirSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProfile, type Site } from "@ovnha/cluster/internal/core";
import { localRunner, type Runner, RunnerError } from "@ovnha/runner";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import * as fc from "fast-check";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { openJournal } from "../../src/execute/edge/journal-file.ts";
import { initialState, type PlanState } from "../../src/plan/progress.ts";
import { releaseClaims } from "../../src/execute/lock/edge/under-way.ts";
import { type Plan, planRestore } from "../../src/index.ts";
import { type Claim, claimFolders, LIFE_MS, parseCopies, stateOf } from "../../src/execute/lock/claim.ts";
import { listFolders } from "../../src/execute/lock/edge/folder.ts";
import { protect, type Protection, type ProtectOptions } from "../../src/execute/lock/edge/protect.ts";
import { newToken } from "../../src/execute/lock/edge/token.ts";
import { isHalfDone } from "../../src/plan/unfinished.ts";
import { makeFacts, makeMember, makeSite } from "../support/scene.ts";

const NAMES = ["a", "b '$(x)*", "c\n"] as const;
const LOCKED = { code: "LOCKED" };
const DOWN: Runner = { name: "ssh", run: () => Promise.reject(new RunnerError("UNREACHABLE", "no route to host")) };

describe.skipIf(process.platform !== "linux")("the operation lock", () => {
  const root = temporaryFolder();
  let [made, home] = [0, ""];
  let notes: string[];
  beforeEach(() => {
    [home, notes] = [join(root, `${made++}`), []];
    for (const name of NAMES) mkdirSync(join(home, name), { recursive: true });
  });
  afterEach(() => void vi.useRealTimers());
  afterAll(() => removeFolder(root));

  function siteOf(key: "nb" | "sb" = "nb", prefix = ""): Site {
    const { databases } = findProfile("debian");
    const members = NAMES.map((name) => {
      const layout = { ...databases[key], file: join(home, name, `${key}.db`) };
      return makeMember(`${prefix}${name}`, {
        addresses: {},
        serves: [key],
        databases: { ...databases, [key]: layout },
      });
    });
    return { ...makeSite(), members };
  }
  const take = (
    claim: Partial<Claim> = {},
    options: Partial<ProtectOptions> = {},
    site = siteOf(),
  ): Promise<Protection> =>
    protect(
      site,
      { kind: "restart", ...claim },
      { isRescue: false, voters: {}, onNote: (text) => notes.push(text), ...options },
    );
  const pass = async (claim: Partial<Claim> = {}): Promise<void> => (await take(claim))[Symbol.asyncDispose]();
  const files = (): string[] =>
    NAMES.flatMap((name) => readdirSync(join(home, name)).map((file) => join(home, name, file)));
  const age = (ms: number): void => {
    for (const file of files()) utimesSync(file, new Date(Date.now() - ms), new Date(Date.now() - ms));
  };
  const plant = (text: string, token = "f-1-1-f"): void => writeFileSync(join(home, "a", `ovnha-claim.${token}`), text);

  test("excludes a site with other names and the other database, and leaves nothing behind", async () => {
    {
      await using lock = await take();
      await expect(take({}, { isRescue: true }, siteOf("sb", "node-"))).rejects.toThrow(`process ${process.pid}`);
      await expect(releaseClaims(siteOf(), () => true)).rejects.toMatchObject(LOCKED);
      expect([files().length, await lock.isHeld(), notes]).toEqual([3, true, []]);
    }
    expect(files()).toEqual([]);
  });

  test("is found at a glance, which takes one command on a host without a claim", async () => {
    plant("");
    const commands = NAMES.map(() => vi.fn(localRunner().run));
    const runners = Object.fromEntries(NAMES.map((name, at) => [name, { name: "ssh", run: commands[at] ?? DOWN.run }]));
    const found = await listFolders(siteOf(), { runners: { ...runners, [NAMES[2]]: DOWN } }, "glance");
    expect(found.map(({ copies, failure }) => failure?.message ?? copies.length)).toEqual([1, 0, "no route to host"]);
    expect(commands[1]).toHaveBeenCalledTimes(1);
  });

  test("goes to one of several that find an expired claim at once", async () => {
    plant("");
    await expect(take()).rejects.toMatchObject(LOCKED);
    age(2 * LIFE_MS);
    const ends = await Promise.allSettled([take(), take(), take()]);
    const locks = ends.flatMap((end) => (end.status === "fulfilled" ? [end.value] : []));
    expect([locks.length, files().length]).toEqual([1, 3]);
    await locks[0]?.[Symbol.asyncDispose]();
  });

  test("where servers run in pods, a claim is hidden from their start script; visible and hidden ones exclude each other", async () => {
    const inPods = { ...siteOf(), profile: findProfile("kube-ovn") };
    {
      await using _hidden = await take({}, {}, inPods);
      expect(files().filter((file) => !file.includes("/.ovnha-claim."))).toEqual([]);
      await expect(take()).rejects.toMatchObject(LOCKED);
      expect((await listFolders(inPods, {}, "glance")).map(({ copies }) => copies.length)).toEqual([1, 1, 1]);
    }
    expect(files()).toEqual([]);
    await using _visible = await take();
    await expect(take({}, {}, inPods)).rejects.toMatchObject(LOCKED);
  });

  test("ignores a dead process of this machine, a time in the future, and links", async () => {
    plant("");
    age(-1_000 * LIFE_MS);
    const [machine, pid] = (await newToken()).split("-");
    plant("", `${machine}-${pid}-0-f`);
    writeFileSync(join(home, "secret"), "secret");
    symlinkSync(join(home, "secret"), join(home, "a", "ovnha-claim.e"));
    await pass();
  });

  test("does not depend on the operator's clock; a holder that was paused too long knows it", async () => {
    await using lock = await take();
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3_600_000 });
    await expect(take()).rejects.toMatchObject(LOCKED);
    expect(await lock.isHeld()).toBe(false);
  });

  test("of a rescue counts while the hosts do not answer, but after an outage only once they show it", async () => {
    let isDown = false;
    const runner: Runner = { name: "ssh", run: (...line) => (isDown ? DOWN : localRunner()).run(...line) };
    await using lock = await take({}, { isRescue: true, runners: Object.fromEntries(NAMES.map((at) => [at, runner])) });
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3_600_000 });
    isDown = true;
    expect(await lock.isHeld()).toBe(true);
    expect([await lock.regain(), await lock.isHeld()]).toEqual([false, false]);
    isDown = false;
    expect(await lock.isHeld()).toBe(true);
  });

  test("is renewed, also in a folder that was wiped", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    await using _lock = await take();
    for (const file of files()) rmSync(file);
    vi.advanceTimersToNextTimer();
    await waitFor(() => files().length === 3, { what: "new claims" });
  });

  test("needs a majority, except for a rescue", async () => {
    rmSync(join(home, NAMES[1]), { recursive: true });
    const runners = { [NAMES[0]]: localRunner(), [NAMES[1]]: localRunner(), [NAMES[2]]: DOWN };
    await expect(take({}, { runners })).rejects.toThrow(/only 1 of 3 .*does not exist.*no route to host/s);
    await using lock = await take({}, { runners, isRescue: true });
    expect([await lock.isHeld(), notes]).toEqual([true, [expect.stringContaining("only 1 of 3 members")]]);
    await expect(take()).rejects.toMatchObject(LOCKED);
  });

  test("is refused if neither claims nor Northbound reach a majority of the voters", async () => {
    await expect(take({}, { voters: { nb: 7 } })).rejects.toMatchObject({ code: "INVALID_CONFIG" });
    expect(files()).toEqual([]);
  });

  test("of a half-done rebuild never expires, lets only that plan in, and can be released", async () => {
    const rebuild = { kind: "recovery", plan: "00000001", isHalfDone: true };
    await pass(rebuild);
    age(1_000 * LIFE_MS);
    await expect(take({ plan: "00000002" })).rejects.toThrow("ovnha gate --release");
    await pass(rebuild);
    await releaseClaims(siteOf(), () => false);
    expect(files()).toHaveLength(3);
    expect([await releaseClaims(siteOf(), () => true), files()]).toEqual([[], []]);
  });

  test.each([
    ["restore", "ovnha restore --resume /"],
    ["recovery", "`ovnha recover --resume`"],
  ] as const)("names the command for a %s only if no other user could have written its plan", async (kind, command) => {
    const workFolder = join(home, "work");
    const plan: Plan = { ...planRestore(makeSite(), { ...makeFacts(), workFolder }), kind };
    await using journal = await openJournal(plan, makeSite(), workFolder);
    for (const { id } of plan.steps.slice(
      0,
      plan.steps.findIndex(({ phase }) => phase === "place"),
    )) {
      await journal.append({ type: "begun", step: id, attempt: 1 }, 0);
      await journal.append({ type: "done", step: id, how: "acted", facts: {} }, 0);
    }
    plant(JSON.stringify({ kind, by: "\u001b[2J", plan: plan.id, workFolder, isHalfDone: true, isLeft: true }));
    await expect(take()).rejects.toThrow(command);
    chmodSync(join(workFolder, "plan.json"), 0o666);
    const message = await take().catch(String);
    expect(message).toContain("`ovnha recover`");
    for (const text of [workFolder, "\u001b"]) expect(message).not.toContain(text);
  });
});

test("a plan is half done from the first move until the new servers run, and only if it makes a new cluster", () => {
  const plan = planRestore(makeSite(), makeFacts());
  const at = (begun: number): PlanState => ({
    ...initialState(plan),
    steps: new Map(
      plan.steps.map(({ id }, index) => [id, index < begun ? "done" : index > begun ? "waiting" : "begun"]),
    ),
  });
  const phases = (of: Plan): string[] => [
    ...new Set(of.steps.filter((_, index) => isHalfDone(of, at(index))).map(({ phase }) => phase)),
  ];
  expect(phases(plan)).toEqual(["move away", "place", "start"]);
  expect(phases({ ...plan, steps: plan.steps.map((step) => ({ ...step, do: [] })) })).toEqual([]);
});

test("a site with one database also claims the folder of the other", () => {
  const site = makeSite(findProfile("kolla"));
  expect(site.members.flatMap((member) => claimFolders(site, { ...member, serves: ["nb"] }))).toHaveLength(6);
});

test("no text makes a hold last longer than a day", async () => {
  const hold = fc.double().map((forMs) => JSON.stringify({ kind: "gate", by: "", hold: { forMs, candidates: [] } }));
  await fc.assert(
    fc.property(fc.oneof(hold, fc.json(), fc.string()), (text) => {
      expect(parseCopies([`f 86401 ${text}`]).map((copy) => stateOf(copy, false))).toEqual([undefined]);
    }),
  );
});
