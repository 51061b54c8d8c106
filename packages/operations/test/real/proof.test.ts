/** The proof at the end of a recovery, with real servers and a real ovn-northd. */
import type { ChildProcess } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { localRunner } from "@ovnha/runner";
import {
  createFirstFile,
  dumpRows,
  freePort,
  realOvs,
  runCommand,
  SCHEMAS,
  serverRow,
  startProcess,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { startLoopback } from "@ovnha/testkit/loopback";
import { serverPath } from "@ovnha/testkit/server-path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { Context } from "../../src/execute/edge/context.ts";
import { northdProof } from "../../src/execute/proof/edge/databases.ts";
import { serverRef } from "../../src/plan/server.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { proofSteps } from "../../src/steps/proof.ts";
import { resetSteps } from "../../src/northd/resets.ts";
import { hasty, runSteps } from "../support/proof.ts";

const isBare = realOvs() === "skip";

describe("the proof", { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  const inside = (name: string): string => join(folder, name);
  const remote = (key: DatabaseKey): string => `unix:${inside(`${key}.sock`)}`;
  const ctl = (key: DatabaseKey, ...args: string[]) =>
    runCommand(`ovn-${key}ctl`, [`--db=${remote(key)}`, ...args], 60_000);
  const indexOf = async (key: DatabaseKey) => Number((await serverRow(remote(key), DATABASE_NAMES[key]))?.index);
  const children = new Map<string, ChildProcess>();

  async function start(name: string, program: string, ...args: string[]): Promise<void> {
    const command = [`PATH=${await serverPath()}`, program, `--unixctl=${inside(`${name}.ctl`)}`, ...args];
    children.set(name, startProcess("env", command, inside(`${name}.log`)));
  }

  async function create(key: DatabaseKey, from: string): Promise<void> {
    await createFirstFile(inside(key), from, `unix:${inside(`${key}.raft`)}`);
    const global = isBare ? [] : [`--remote=db:${DATABASE_NAMES[key]},${key.toUpperCase()}_Global,connections`];
    await start(key, "ovsdb-server", inside(key), `--remote=p${remote(key)}`, ...global);
    await waitFor(async () => (await serverRow(remote(key), DATABASE_NAMES[key]))?.connected === true, { what: key });
  }

  function siteWith(more: object = {}) {
    const clients = DATABASE_KEYS.map((key) => ({
      who: "ovn-northd",
      command: ["ovn-appctl", "-t", inside("northd.ctl"), `${key}-cluster-state-reset`],
      note: "on a",
      at: "members",
    }));
    const members = [
      { name: "a", nb: remote("nb"), sb: remote("sb"), ...more },
      { name: "down", nb: `unix:${inside("none")}` },
    ];
    return parseSite(JSON.stringify({ members, layout: { clients } }), "site.yaml");
  }
  const site = siteWith();
  const usual = { members: { nb: ["a"], sb: ["a"] } };
  // With another name, the sockets are reached through ovsdb-client.
  const far = { runners: { a: { ...localRunner(), name: "far" } } };

  beforeAll(async () => {
    await Promise.all([create("nb", SCHEMAS.northbound), create("sb", SCHEMAS.southbound)]);
  }, 60_000);
  afterAll(() => {
    for (const child of children.values()) child.kill("SIGKILL");
  });

  it.for([{}, far])(
    "writes to empty databases, leaves no row, and does not wait for an ovn-northd that never ran",
    async (how) => {
      using _ = how === far ? usePath(clientPath()) : undefined;
      const before = await indexOf("sb");
      expect((await runSteps(site, proofSteps(site, usual), how)).notes).toEqual([
        "OVN_Northbound: one leader, 1 member connected, test write committed",
        "OVN_Southbound: one leader, 1 member connected, test write committed",
        "ovn-northd: not tested, because it has never written to these databases",
      ]);
      expect(await indexOf("sb")).toBeGreaterThan(before);
      expect((await dumpRows(remote("nb"), DATABASE_NAMES.nb)).get("Address_Set")?.size ?? 0).toBe(0);
    },
  );

  it("fails if a member is not in", async () => {
    const steps = proofSteps(site, { ...usual, members: { nb: ["a", "down"] } });
    expect(await runSteps(site, hasty(steps, "prove.nb"))).toMatchObject({ outcome: "stopped" });
  });

  it("needs no leader among the members that the plan counts on", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const leader = (await lab.leader()).host.name;
    const steps = proofSteps(lab.site, { ...usual, members: { nb: lab.members.filter((name) => name !== leader) } });
    expect(await runSteps(lab.site, steps)).toMatchObject({ outcome: "done" });
  });

  it.skipIf(isBare)("writes past RBAC at the Unix socket, and claims no write without it", async () => {
    const port = await freePort();
    await ctl("sb", "set-connection", "role=ovn-controller", `ptcp:${port}:127.0.0.1`);
    const notes = async (socket: string) => {
      const guarded = siteWith({ sb: { remote: `tcp:127.0.0.1:${port}`, socket: inside(socket) } });
      return (await runSteps(guarded, proofSteps(guarded, { ...usual, members: { sb: ["a"] } }))).notes.join();
    };
    expect(await notes("sb.sock")).toContain("test write committed");
    expect(await notes("none")).toContain("test write skipped");
  });

  it.skipIf(isBare)("sees ovn-northd translate, and raises nb_cfg once", async () => {
    await start("northd", "ovn-northd", `--ovnnb-db=${remote("nb")}`, `--ovnsb-db=${remote("sb")}`);
    for (let count = 0; count < 10; count++) await ctl("nb", "--wait=sb", "ls-add", `s${count}`);
    expect((await runSteps(site, proofSteps(site, usual), far)).notes.at(-1)).toBe(
      "ovn-northd: working (nb_cfg 11 reached Southbound)",
    );
  });

  it.skipIf(isBare)("does not raise nb_cfg again while ovn-northd is slow", async () => {
    const [member] = site.members;
    if (member === undefined) throw new Error("the site has no member");
    const context = placesOf(site, undefined, undefined) as Context;
    const attempt = northdProof(serverRef(member, "nb"), serverRef(member, "sb"), context);
    await runCommand("ovn-appctl", ["-t", inside("northd.ctl"), "pause"]);
    await expect(attempt()).rejects.toThrow("nb_cfg 12 has not reached OVN_Southbound (Southbound has nb_cfg 11;");
    vi.spyOn(performance, "now").mockReturnValue(performance.now() + 3_600_000);
    await expect(attempt().finally(() => vi.restoreAllMocks())).rejects.toThrow("nb_cfg 12 has not reached");
    await expect(attempt()).rejects.toThrow("Northbound has nb_cfg 12 and");
    await runCommand("ovn-appctl", ["-t", inside("northd.ctl"), "resume"]);
    // OVN 23.03 can stay asleep after `resume`, and nothing else would wake it: Unix sockets have no inactivity probe.
    await runCommand("ovn-appctl", ["-t", inside("northd.ctl"), "status"]);
    const note = await waitFor(() => attempt().catch(() => undefined), { what: "the proof" });
    expect(note).toBe("ovn-northd: working (nb_cfg 12 reached Southbound)");
  });

  it.skipIf(isBare)(
    "names the reset that ovn-northd needs after a new cluster, advises no undo, and runs it if agreed",
    async () => {
      await new Promise((ended) => children.get("nb")?.once("exit", ended).kill());
      await runCommand("ovsdb-tool", ["cluster-to-standalone", inside("rows"), inside("nb")]);
      rmSync(inside("nb"));
      await create("nb", inside("rows"));
      await waitFor(() => readFileSync(inside("northd.log"), "utf8").includes("stale data"), {
        what: "ovn-northd to refuse the new cluster",
        deadlineMs: 60_000,
      });
      const steps = [
        ...resetSteps(site, { members: usual.members.nb, runs: true }, "ovn-northd"),
        ...proofSteps(site, usual),
      ];
      expect(await runSteps(site, hasty(steps, "prove.northd", 200), { workFolder: inside("work") })).toMatchObject({
        reason: expect.stringContaining("ovn-northd is not processing"),
        remedy: expect.stringMatching(/ovnha doctor.*\n.* resume the operation$/),
        canUndo: false,
      });
      expect((await runSteps(site, steps)).notes.filter((note) => note.startsWith("ovn-northd"))).toEqual([
        "ovn-northd: reset on a",
        expect.stringContaining("ovn-northd: working"),
      ]);
    },
  );
});
