/** A plan outlasts the loss of ssh. Each member is a real sshd behind a port of its own, which the test closes. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProfile, type Site } from "@ovnha/cluster/internal/core";
import { type CuttingProxy, removeFolder, startProxy, temporaryFolder } from "@ovnha/testkit";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { startSshd } from "@ovnha/testkit/sshd";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { execute, type ExecuteOptions, type Progress, type Result, type Step } from "../../src/index.ts";
import { makePlan } from "../../src/plan/plan.ts";
import { type Action, step } from "../../src/plan/step.ts";
import { makeMember, makeSite } from "../support/scene.ts";

const sshd = await startSshd();
const NAMES = ["a", "b", "c"];
const database = "OVN_Northbound";

describe.skipIf(sshd === undefined)("while ssh is lost", () => {
  const root = temporaryFolder();
  let [made, home] = [0, ""];
  let ports: CuttingProxy[];
  let notes: string[];
  beforeEach(async () => {
    [home, notes] = [join(root, `${made++}`), []];
    for (const name of NAMES) mkdirSync(join(home, name), { recursive: true });
    writeFileSync(join(home, "log"), "");
    ports = await Promise.all(NAMES.map(() => startProxy(`tcp:127.0.0.1:${sshd?.target.port}`)));
  });
  afterEach(async () => {
    vi.useRealTimers();
    await Promise.all(ports.map((port) => port[Symbol.asyncDispose]()));
  });
  afterAll(async () => {
    await sshd?.[Symbol.asyncDispose]();
    removeFolder(root);
  });

  function siteOf(): Site {
    const { databases } = findProfile("debian");
    const target = sshd?.target ?? expect.fail("no sshd");
    const options = { ...target.options, HostKeyAlias: `[127.0.0.1]:${target.port}` };
    const members = NAMES.map((name, index) => {
      const host = { kind: "ssh", ...target, options, port: Number(ports[index]?.remote.split(":")[2]) } as const;
      const nb = { ...databases.nb, file: join(home, name, "nb.db") };
      return makeMember(name, { addresses: {}, serves: ["nb"], databases: { ...databases, nb }, host, tools: host });
    });
    return { ...makeSite(), members };
  }

  const onAll = (word: string, mayFail = false): Action[] =>
    NAMES.map((at) => {
      const command = ["sh", "-c", 'echo "$1" >>"$2"', "sh", `${word} ${at}`, join(home, "log")] as const;
      return { kind: "run", at, command, timeoutMs: 30_000, mayFail };
    });
  const logged = (word: string): string[] =>
    NAMES.filter((name) => readFileSync(join(home, "log"), "utf8").includes(`${word} ${name}`));
  const stop = (): Step =>
    step({
      id: "stop",
      phase: "stop",
      title: "stop",
      do: onAll("stop"),
      effects: NAMES.map((member) => ({ type: "stop", database, member })),
      undo: { kind: "actions", title: "start", before: [], actions: onAll("undo", true) },
    });
  const next = (mayFail = false): Step =>
    step({ id: "move", phase: "change", title: "next", do: onAll("next", mayFail) });

  /** Closes the ports of `lost` before the step `at`. `onWait` is called when the plan says that it waits. */
  function run(
    steps: readonly Step[],
    { at, lost = ports, onWait }: { at: string; lost?: readonly CuttingProxy[]; onWait?: () => void },
    options: Partial<ExecuteOptions> = {},
  ): Promise<Result> {
    let isMade = false;
    const confirm = async ({ id }: Step): Promise<boolean> => {
      if (id === at && !isMade) await Promise.all(lost.map((port) => port.refuse()));
      isMade ||= id === at;
      return true;
    };
    const onProgress = (progress: Progress): void => {
      if (progress.type !== "note") return;
      notes.push(progress.text);
      if (progress.text.startsWith("cannot reach")) onWait?.();
    };
    const plan = makePlan(new SampleCluster().observation(), { kind: "recovery", title: "", databases: [], steps });
    return execute(plan, { site: siteOf(), workFolder: join(home, "work"), confirm, onProgress, ...options });
  }
  const reopen = (): void => void Promise.all(ports.map((port) => port.listen()));
  const claims = (): string[] =>
    NAMES.flatMap((name) => readdirSync(join(home, name)).map((file) => join(home, name, file)));
  const expireClaims = (): void => void vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 120_000 });

  test("the plan says so, waits longer than its claims last, and goes on", async () => {
    const onWait = (): void => {
      expireClaims();
      reopen();
    };
    expect(await run([stop(), next()], { at: "move", onWait })).toMatchObject({ outcome: "done" });
    expect(notes).toEqual([expect.stringMatching(/^cannot reach .* up to 5 min/)]);
    expect([logged("next"), claims()]).toEqual([NAMES, []]);
  });

  test("a command that may fail does not count as done", async () => {
    expect(await run([next(true)], { at: "move", onWait: reopen })).toMatchObject({ outcome: "done" });
    expect(logged("next")).toEqual(NAMES);
  });

  test("the plan stops if another operation has taken the lock meanwhile", async () => {
    const onWait = (): void => {
      expireClaims();
      for (const file of claims()) rmSync(file);
      reopen();
    };
    const result = await run([stop(), next()], { at: "move", onWait });
    expect(result).toMatchObject({ outcome: "stopped", reason: expect.stringContaining("lock was lost") });
    expect([logged("next"), claims()]).toEqual([[], []]);
  });

  test("a step that only checks starts no server again once another operation has the lock", async () => {
    const start = step({ id: "start", phase: "start", title: "start", do: onAll("start") });
    const look = step({ id: "verify.nb", phase: "verify", title: "look", do: onAll("look"), acts: false });
    const onProgress = (progress: Progress): void => {
      if (progress.type === "done" && progress.step.id === "start") {
        writeFileSync(join(home, "log"), "");
        for (const port of ports) void port.refuse();
      }
      if (progress.type !== "note" || !progress.text.startsWith("cannot reach")) return;
      expireClaims();
      for (const file of claims()) rmSync(file);
      reopen();
    };
    const result = await run([start, look], { at: "" }, { onProgress });
    expect(result).toMatchObject({ outcome: "stopped", reason: expect.stringContaining("lock was lost") });
    expect(logged("start")).toEqual([]);
  });

  test("the wait has a limit, and the end says what is left stopped", async () => {
    const result = await run([stop(), next()], { at: "move", lost: ports.slice(2) }, { outageMs: 1 });
    expect(result).toMatchObject({ outcome: "stopped", step: "move" });
    expect(result.notes).toEqual([expect.stringMatching(/a, b, c may be stopped/), expect.stringMatching(/recover/)]);
  });

  test("Ctrl-C ends the wait, and says the same", async () => {
    const user = new AbortController();
    const ended = run([stop(), next()], { at: "move", onWait: () => user.abort() }, { signal: user.signal });
    await expect(ended).rejects.toMatchObject({ code: "ABORTED" });
    expect(notes).toContain("Database servers on a, b, c may be stopped.");
  });

  test("one host that dies during the stop does not keep the others down", async () => {
    const result = await run([stop(), next()], { at: "stop", lost: ports.slice(2) }, { takesBack: true });
    expect(result).toMatchObject({ outcome: "stopped", isTakenBack: true });
    expect([logged("undo"), notes]).toEqual([["a", "b"], []]);
  });
});
