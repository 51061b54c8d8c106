/** Faults of real servers, and what the operator reads about them. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { execFileSync, spawnSync } from "node:child_process";
import { connect } from "node:net";
import { assess, type DatabaseVerdict, observe, type Verdict } from "@ovnha/cluster";
import { accessesOf } from "@ovnha/cluster/internal";
import { localRunner } from "@ovnha/runner";
import { ovsHas, rawCall, realOvs, waitFor } from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { canMake, fault, type Loopback, type LoopbackServer, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, it } from "vitest";
import { parsed, run } from "../../support/terminal.ts";

async function status(...args: string[]): Promise<DatabaseVerdict> {
  const { out, err } = await run("status", "--json", ...args);
  expect(err).toBe("");
  return (parsed(out)["verdict"] as Verdict).databases[0]!;
}

const codes = ({ findings }: DatabaseVerdict): string[] => findings.map(({ code }) => code);

function shows(code: string, ask: () => Promise<DatabaseVerdict>): Promise<DatabaseVerdict> {
  const found = (verdict: DatabaseVerdict): DatabaseVerdict | undefined =>
    codes(verdict).includes(code) ? verdict : undefined;
  return waitFor(() => ask().then(found), { what: code });
}

async function follower(lab: Loopback): Promise<LoopbackServer> {
  const leader = await lab.leader();
  return lab.servers("nb").find((server) => server !== leader)!;
}

describe("findings about real servers", () => {
  it("one client address leaves the health unknown, and one control socket finds all members", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    for (const { remote } of lab.servers("nb")) expect((await status("--nb", remote)).health).toBe("unknown");
    const { remote, run: path } = lab.server("m2");
    expect(codes(await status("--sb", remote))).toEqual(["wrong-database"]);
    const swapped = await observe({ members: [{ name: "m2", sb: { control: `${path}.ctl` } }] });
    expect(assess(swapped).databases.flatMap(codes)).toEqual(["wrong-database"]);
    expect(await status("--control", `${path}.ctl`)).toMatchObject({ asked: 3, quorum: { configured: 3 } });
    expect((await run("status", "--control", `${path}.ctl`, "--nb", remote)).code).toBe(64);
  });

  it.skipIf(realOvs() === "skip")("a Raft port is recognized, and is no reason for a recovery", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const servers = lab.servers("nb");
    for (const wrong of [3, 1]) {
      const remotes = servers.map(({ address, remote }, index) => (index < wrong ? address : remote));
      const { out } = await run("doctor", "--samples", "2", "--nb", remotes.join());
      expect(out).toContain("warning client-on-raft-port");
      expect(out).not.toContain("recover");
    }
    const { verdict } = parsed((await run("doctor", "--json", "--samples", "1", "--site", lab.path)).out);
    expect(verdict).toMatchObject({ health: "ok" });
    expect(codes((verdict as Verdict).databases[0]!)).toContain("client-on-raft-port");
  });

  // Earlier releases print the reason, and do not log it.
  it.skipIf(!ovsHas("3.3.0"))("a server that cannot open its file is quoted", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const server = await follower(lab);
    await server.kill();
    const lock = join(dirname(server.file), `.${basename(server.file)}.~lock~`);
    rmSync(lock);
    mkdirSync(lock);
    await expect(server.service("start")).rejects.toThrow();
    const { out } = await run("doctor", "--samples", "2", "--site", lab.path);
    expect(out).toMatch(/server-crashed.*failed to open database/s);

    rmSync(lock, { recursive: true });
    writeFileSync(server.file, "unreadable\n");
    await expect(server.service("start")).rejects.toThrow();
    const { out: ofDamage } = await run("doctor", "--samples", "2", "--site", lab.path);
    expect(ofDamage).toMatch(/file-damaged.*What to do: run /s);
  });

  it("a leader that leaves while a member is dead ends the quorum", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await (await follower(lab)).kill();
    const leader = await lab.leader();
    await rawCall(`unix:${leader.run}.ctl`, "cluster/leave", [leader.database]);
    const verdict = await shows("no-leader", () => status("--site", lab.path));
    expect(verdict.health).toBe("critical");
    expect(verdict.quorum.state).not.toBe("yes");
  });

  it("a frozen member stays hung when the queue of its control socket is full", async () => {
    using _ = usePath(clientPath());
    await using lab = await startLoopback({ databases: ["nb"] });
    const frozen = await follower(lab);
    await fault(lab, "hung", frozen.host.name);
    const isRefused = (): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connect(`${frozen.run}.ctl`, () => socket.destroy());
        socket.on("error", () => {}).on("close", resolve);
      });
    for (let calls = 0; !(await isRefused()); calls++) expect(calls).toBeLessThan(5_000);
    for (const runner of [undefined, localRunner()]) {
      const members = accessesOf(lab.site).map(({ name, nb }) => ({ name, runner, nb: { control: nb?.control } }));
      const own = members.filter(({ name }) => name === frozen.host.name);
      const seen = await observe({ members: own, previous: await observe({ members: own }) });
      expect(seen.databases[0]?.members).toMatchObject([{ timeouts: 2, status: { error: { code: "TIMEOUT" } } }]);
      await shows("peer-hung", async () => assess(await observe({ members })).databases[0]!);
    }
  });

  it.skipIf(realOvs() === "skip")("a slow disk is named", async ({ skip }) => {
    if (!canMake("slow-disk")) return skip("needs root and strace");
    await using lab = await startLoopback({ databases: ["nb"] });
    const { name } = (await follower(lab)).host;
    await fault(lab, "slow-disk", name);
    const isNamed = async (): Promise<boolean> => {
      await lab.write();
      const { findings } = assess(await observe(lab.site, { extras: ["log"] })).databases[0]!;
      return findings.some(({ code, members }) => code === "slow-disk" && members.includes(name));
    };
    await waitFor(isNamed, { what: `slow-disk of ${name}` });
  });

  it.skipIf(realOvs() === "skip")("a server without file descriptors is named", async ({ skip }) => {
    if (spawnSync("prlimit", ["--version"]).status !== 0) return skip("no prlimit");
    await using lab = await startLoopback({ databases: ["nb"] });
    execFileSync("prlimit", [`--pid=${(await follower(lab)).pid()}`, "--nofile=16:"]);
    await shows(
      "descriptors-exhausted",
      async () => assess(await observe(lab.site, { extras: ["log"], timeoutMs: 500 })).databases[0]!,
    );
  });
});
