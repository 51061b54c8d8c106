/** The commands that observe, on real clusters of both databases. */
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runOvnha } from "../../../src/program.ts";
import { writeSite } from "../../support/site-file.ts";
import { fakeTerminal, parsed, run, runWith } from "../../support/terminal.ts";

describe("real clusters", () => {
  let both: OvnClusters;
  let site: string[];
  /** The same site, for repeated looks that are not about files. */
  let servers: string[];

  beforeAll(async () => {
    both = await startOvnClusters({ asProcesses: true });
    site = ["--site", writeSite(both)];
    servers = ["--site", writeSite(both, { files: [] })];
  });
  afterAll(async () => {
    await both?.[Symbol.asyncDispose]();
  });

  it("status: both databases are well", async () => {
    const { code, out } = await run("status", ...site);
    expect(code).toBe(0);
    const lines = out.split("\n");
    expect(lines.filter((line) => line.startsWith("OVN_")).map((line) => line.split(/\s+/).slice(0, 2))).toEqual([
      ["OVN_Northbound", "ok"],
      ["OVN_Southbound", "ok"],
    ]);
    expect(lines.filter((line) => / node\d +(leader|follower) +member /.test(line))).toHaveLength(6);
    expect(out).not.toContain("What to do");
    const coloured = await runWith({ isTerminal: true }, "status", ...servers);
    expect(coloured.out).toContain("\u001B[32m");
  });

  it("status as JSON, of one database", async () => {
    const { code, out } = await run("status", ...site, "--json", "--db", "nb");
    expect(code).toBe(0);
    expect(parsed(out)).toMatchObject({
      version: 1,
      observation: { databases: [{ database: "OVN_Northbound" }] },
      verdict: { health: "ok", databases: [{ quorum: { configured: 3, live: 3, needed: 2 } }] },
    });
  });

  // In a pod, ovsdb-client and ovs-appctl ask the server.
  it("status through kubectl", async () => {
    using _ = usePath(clientPath());
    // Stands in for a cluster of pods: what follows "--" runs here.
    const kubectl = join(both.nb.dir, "kubectl");
    writeFileSync(kubectl, '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done\nshift\nexec "$@"\n', { mode: 0o755 });
    const members = both.nb.members.map(({ dir, unix }, index) => ({
      name: `node${index}`,
      nb: { remote: unix, control: join(dir, "ctl"), file: join(dir, "db") },
      sb: false,
      pod: { pod: `ovn-central-${index}`, namespace: "kube-system", kubectl },
    }));
    const pods = join(both.nb.dir, "pods.json");
    writeFileSync(pods, JSON.stringify({ members, expected: { members: 3 } }), { mode: 0o600 });
    const { code, out } = await run("status", "--site", pods);
    expect(code, out).toBe(0);
    expect(out.match(/_Server, control/g)).toHaveLength(3);
  });

  it("doctor, metrics, runbook and a plan of a healthy cluster", async () => {
    const [doctor, metrics, runbook, restart] = await Promise.all([
      run("doctor", "--content", ...site),
      run("metrics", ...site),
      run("runbook", "--markdown", ...servers),
      run("restart", "--dry-run", ...site),
    ]);
    expect(doctor).toMatchObject({ code: 0, err: "" });
    expect(doctor.out).toContain("Nothing is wrong in what ovnha can see (checked 3 times).");
    expect(doctor.out).toContain("Not checked: the server logs of node0, node1, node2.");
    expect(doctor.out).toContain("between members: equal");
    expect(metrics.code).toBe(0);
    expect(metrics.out).toContain('ovn_cluster_quorum{database="OVN_Northbound"} 1');
    // This site file lacks the paths of the database files, which the runbook points out.
    expect(runbook).toMatchObject({ code: 0, out: expect.stringContaining("# The databases work") });
    expect(restart).toMatchObject({ code: 0, out: expect.stringContaining("systemctl") });
  }, 40_000);

  it("watch: a live screen on a terminal, and a line for each event elsewhere", async () => {
    const [live, lines, json] = [fakeTerminal({ isTerminal: true }), fakeTerminal(), fakeTerminal()];
    const watch = ["watch", ...servers, "--interval", "200ms"];
    const ends = [runOvnha(watch, live), runOvnha(watch, lines), runOvnha([...watch, "--json"], json)];
    await waitFor(() => live.screens.length > 0 && lines.text() !== "" && json.text() !== "", {
      what: "the first output",
    });
    const leader = await both.sb.waitForLeader();
    await both.sb.member(leader).appctl("cluster/failure-test", "transfer-leadership");
    const next = await both.sb.waitForLeader({ not: leader });
    const event = new RegExp(`OVN_Southbound leader node${leader} → node${next}`);
    await waitFor(() => event.test(lines.text()) && json.text().includes(`"to":"node${next}"`), { what: "the event" });
    await waitFor(() => live.screens.at(-1)?.includes(`leader node${next}`), { what: "the screen to show it" });
    for (const terminal of [live, lines, json]) terminal.abort();
    for (const code of await Promise.all(ends)) expect([0, 1]).toContain(code);
    expect([live.isClosed(), live.text()]).toEqual([true, ""]);
    for (const line of json.text().trimEnd().split("\n"))
      expect(parsed(line)).toMatchObject({ version: 1, type: expect.any(String) });
  });

  it("watch ends when it is interrupted, and when the reader of its output goes away", async () => {
    const args = [await ovnhaProgram(), "watch", ...site, "--interval", "1s", "--json"];
    for (const end of ["SIGINT", "closed output"] as const) {
      const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
      let output = "";
      child.stdout?.on("data", (bytes) => {
        output += String(bytes);
      });
      await waitFor(() => output.includes("OVN_Southbound"), { what: "its first lines", deadlineMs: 30_000 });
      const ended = new Promise<number | null>((resolve) => child.once("exit", (code) => resolve(code)));
      if (end === "SIGINT") child.kill("SIGINT");
      else {
        child.stdout?.destroy();
        // The next event finds that there is no reader.
        const leader = await both.sb.waitForLeader();
        await both.sb.member(leader).appctl("cluster/failure-test", "transfer-leadership");
      }
      expect([0, 1]).toContain(await ended);
    }
  }, 60_000);

  it("a member that is gone is a warning, and a lost quorum is critical", async () => {
    await both.nb.member(2).kill();
    const status = (): ReturnType<typeof run> => run("status", ...servers);
    await waitFor(
      async () => {
        const { code, out } = await status();
        return (
          code === 1 && out.includes("peer-down") && out.includes("UNREACHABLE") && out.includes("ovnha doctor --site")
        );
      },
      { what: "a warning" },
    );
    const [doctor, gate, metrics, recover, restart] = await Promise.all([
      run("doctor", ...site),
      run("gate", ...servers),
      run("metrics", ...servers),
      run("recover", "--json", "--dry-run", ...site),
      run("restart", "--dry-run", ...servers),
    ]);
    expect(doctor.code).toBe(1);
    expect(doctor.out).toMatch(/\n {2}ovnha recover --site \S+\n$/);
    expect(gate).toMatchObject({ code: 1, out: expect.stringMatching(/^shut: /) });
    expect(metrics).toMatchObject({
      code: 0,
      out: expect.stringContaining('ovn_cluster_health{database="OVN_Northbound"} 1'),
    });
    expect(parsed(recover.out)).toMatchObject({ plan: { actions: [expect.stringContaining("[nb] start")] } });
    expect(restart.code).toBe(1);
    await both.nb.member(1).kill();
    await waitFor(async () => (await status()).code === 2, { what: "a critical verdict" });
    await both.nb.startAll();
  }, 60_000);
});
