/** A restore is cut off before each of its commands. The next process finishes it, or takes everything back. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import { createCluster, inspect, joinCluster, replay } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { findProfile, HERE, type LayoutProfile, type Site } from "@ovnha/cluster/internal/core";
import {
  execute,
  type ExecuteOptions,
  planRestore,
  readSource,
  type RestorePlan,
  type Result,
  surveyRestore,
} from "../../src/index.ts";
import { asideName } from "../../src/plan/places.ts";
import type { Runners } from "../../src/survey/edge/places.ts";
import { fakeRunner, makeWorld, type World } from "../support/fake-host.ts";
import { makeMember } from "../support/scene.ts";

const SAVED = '{"sid":"old","path":"db"}';
const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};
const ROW = { table: "T", uuid: "a0000000-0000-4000-8000-000000000000", columns: { n: 7 } };
const NAMES = ["a", "b'$(x)", "c\n"] as const;
const ID = "00000000";

/** Odd, so that every kind of command is met at one member or another: steps repeat from member to member. */
const STRIDES = {
  each: { forth: sampleSize(3, 7), back: sampleSize(7, 13) },
  together: { forth: sampleSize(5, 11), back: sampleSize(9, 17) },
};

/** `each`: servers one by one, from a backup that lies here. `together`: as Kube-OVN, from the first member's own file. */
type Kind = "each" | "together";

interface Scene {
  readonly kind: Kind;
  readonly home: string;
  readonly world: World;
  readonly runners: Runners;
  readonly plan: RestorePlan;
  readonly before: ReadonlyMap<string, string>;
}

describe.each<Kind>(["each", "together"])(
  "whatever command a restore is cut off before, servers started %s",
  (kind) => {
    // In memory where there is such a place: thousands of files are synced here.
    const folder = existsSync("/dev/shm") ? mkdtempSync("/dev/shm/ovnha-") : temporaryFolder();
    const template = join(folder, "template");
    const home = join(folder, "home");
    const file = (name: string): string => join(home, name, "db");
    const identity = join(home, "identity.json");
    const worlds: World[] = [];
    let runners: Runners;
    let plan: RestorePlan;
    const lock = { signal: new AbortController().signal };
    const carryOut = (undo: ExecuteOptions["undo"] = false): Promise<Result> =>
      execute(plan, { site: describeSite(), runners, lock, undo });
    afterAll(() => removeFolder(folder));

    beforeAll(async () => {
      const address = (index: number): string => `tcp:10.0.0.${index}:6643`;
      for (const [index, name] of NAMES.entries()) {
        mkdirSync(join(template, name), { recursive: true });
        writeFileSync(join(template, name, "db.hdr"), `header of ${name}`);
        const path = join(template, name, "db");
        if (index === 0) await createCluster({ path, schema: SCHEMA, localAddress: address(0), rows: [ROW] });
        else await joinCluster({ path, name: SCHEMA.name, localAddress: address(index), remotes: [address(0)] });
      }
      writeFileSync(join(template, "identity.json"), SAVED);
      const { world } = await scene();
      const site = describeSite();
      const path = file(NAMES[0]);
      const source = { ...(await readSource(path)), at: kind === "each" ? HERE : NAMES[0] };
      // What lies here must not be one of the files that are moved away.
      if (kind === "each") cpSync(path, join(folder, "source.db"));
      const sources = [kind === "each" ? { ...source, path: join(folder, "source.db") } : source];
      const workFolder = join(home, "work");
      const facts = await surveyRestore(site, { runners, sources, workFolder });
      const whole = planRestore(site, { ...facts, id: ID }, { accept: ["STILL_ALIVE"], connectMs: 1_000 });
      // These servers take no writes, and the proofs change no file.
      plan = { ...whole, steps: whole.steps.filter(({ phase }) => phase !== "prove") };
      expect(plan.blockers).toEqual([]);
      expect(world.running.size).toBe(3);
    });

    function describeSite(): Site {
      const base = findProfile(kind === "each" ? "debian" : "kube-ovn");
      const files = NAMES.map(file);
      const all: Pick<LayoutProfile, "stopAll" | "startAll" | "freeze" | "thaw"> = {
        stopAll: [["scale", "0", ...files]],
        startAll: [["scale", "3", ...files]],
        freeze: [["controllers", "0"]],
        thaw: [["controllers", "3"]],
      };
      const members = NAMES.map((name, index) => {
        const path = file(name);
        const nb = {
          ...base.databases.nb,
          file: path,
          companions: [`${path}.hdr`],
          clientSocket: `${path}.sock`,
          stop: [["service", "stop", path] as const],
          start: [["service", "start", path] as const],
        };
        const addresses = { nb: `tcp:10.0.0.${index}:6643` };
        return makeMember(name, { addresses, databases: { nb, sb: nb }, serves: ["nb"] });
      });
      const profile = { ...base, ...(kind === "together" ? all : {}), clients: [] };
      return { source: "test", profile, members, here: { kind: "local" }, identity };
    }

    /** The hosts as they were, at the same place: the plan is good for them. */
    async function scene(): Promise<Scene> {
      rmSync(home, { recursive: true, force: true });
      cpSync(template, home, { recursive: true });
      const world = makeWorld();
      worlds.push(world);
      runners = Object.fromEntries([HERE, ...NAMES].map((name) => [name, fakeRunner(world, name)]));
      for (const name of NAMES) await runners[name]?.run("service", ["start", file(name)]);
      world.commands.length = 0;
      return { kind, home, world, runners, plan, before: contents() };
    }

    /** Runs until the plug is pulled, and leaves the mark of a process that is gone. */
    async function cutOff({ world }: Scene, after: number, undo: boolean): Promise<boolean> {
      // Only the journal calls `datasync`.
      await using any = await open(join(template, "identity.json"));
      using journals = vi.spyOn(Object.getPrototypeOf(any), "datasync");
      world.left = after;
      const pulled = new Promise<true>((resolve) => {
        world.pulled = () => resolve(true);
      });
      const ended = carryOut(undo && "lose writes").then(() => false as const);
      const wasCut = await Promise.race([pulled, ended]);
      world.left = Number.POSITIVE_INFINITY;
      // A real process would take its lock and its open files with it; this one only hangs.
      for (const journal of new Set(journals.mock.contexts as FileHandle[])) await journal.close();
      rmSync(join(home, "work", "executor.lock"), { force: true });
      return wasCut;
    }

    async function expectRestored({ before, world }: Scene, what: string): Promise<void> {
      const cids = new Set<string | undefined>();
      for (const name of NAMES) {
        const found = await inspect(file(name));
        cids.add(found.format === "standalone" ? "standalone" : found.clusterId);
        // Nothing is lost.
        for (const part of ["db", "db.hdr"])
          expect(text(join(home, name, asideName(describeSite(), ID), "old", part)), what).toBe(
            before.get(`${name}/${part}`),
          );
      }
      expect(cids.size, what).toBe(1);
      expect([...cids][0], what).not.toBe(idsBefore);
      const { content } = await replay(file(NAMES[0]));
      expect(content.tables.get("T")?.json(ROW.uuid), what).toEqual(ROW.columns);
      expect([world.running.size, world.isFrozen], what).toEqual([3, false]);
      // The host has forgotten its old servers, and says who they were.
      expect([text(identity), text(`${identity}.before-${ID}`)], what).toEqual(['{"path":"db"}', SAVED]);
    }

    let idsBefore: string | undefined;

    async function wholeRun(): Promise<string[]> {
      const whole = await scene();
      const first = await inspect(file(NAMES[0]));
      idsBefore = first.format === "standalone" ? undefined : first.clusterId;
      expect(await carryOut()).toMatchObject({ outcome: "done" });
      await expectRestored(whole, "not cut off");
      return whole.world.commands.map((command) => command.join(" "));
    }

    test("forward, and then forward", { timeout: 300_000 }, async () => {
      const commands = await wholeRun();
      expect(commands.length).toBeGreaterThan(50);
      if (kind === "together")
        expect(commands.flatMap((command) => /controllers .|scale .|ovnha send/.exec(command) ?? [])).toEqual([
          "ovnha send",
          "controllers 0",
          "scale 0",
          "scale 3",
          "controllers 3",
        ]);
      for (let after = 0; after < commands.length; after += STRIDES[kind].forth) {
        const now = await scene();
        const what = `command ${after}: ${commands[after]}`;
        expect(await cutOff(now, after, false), what).toBe(true);
        const resumed = await carryOut();
        expect(resumed, `${what}: ${"reason" in resumed ? resumed.reason : ""}`).toMatchObject({ outcome: "done" });
        await expectRestored(now, what);
      }
    });

    test("forward, and then back, itself cut off at the same number of commands", { timeout: 300_000 }, async () => {
      const commands = await wholeRun();
      for (let after = 1; after <= commands.length; after += STRIDES[kind].back) {
        const now = await scene();
        await cutOff(now, after, false);
        await cutOff(now, after % 37, true);
        // A server that was started on the new file may have been remembered by then.
        if (after % 2 === 0 && text(identity) !== SAVED) writeFileSync(identity, "who it would be");
        const undone = await carryOut("lose writes");
        expect(undone, `command ${after}: ${"reason" in undone ? undone.reason : ""}`).toMatchObject({
          outcome: "undone",
        });
        expect(contents(), `command ${after}`).toEqual(now.before);
        expect([...now.world.running.keys()].sort(), `command ${after}`).toEqual(NAMES.map(file).sort());
        expect(now.world.isFrozen).toBe(false);
      }
    });

    /** What each member's files, and what is remembered of it, hold. */
    function contents(): Map<string, string> {
      const files = NAMES.flatMap((name) => [`${name}/db`, `${name}/db.hdr`]);
      return new Map([...files, "identity.json"].map((path) => [path, text(join(home, path))]));
    }
  },
);

function text(path: string): string {
  return readFileSync(path, "latin1");
}
