/** Joins that must not cost a real cluster its tolerance. OVNHA_LAB_OVS names Open vSwitch 3.2 or newer, beside an installed 3.1.0. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ovsVersion, realOvs } from "@ovnha/testkit";
import { fault, type Loopback, LoopbackServer, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { runWith } from "../support/terminal.ts";

const NEWER = process.env["OVNHA_LAB_OVS"];
const newerPath = `${NEWER}/usr/sbin:${NEWER}/usr/bin:${process.env["PATH"]}`;

/** Adds a host to the site file. `change` can replace parts of the entry of each server. */
function addMember(lab: Loopback, change: (server: LoopbackServer) => object = () => ({})): LoopbackServer[] {
  const host = lab.addHost();
  const servers = lab.keys.map((key) => new LoopbackServer(host, key, lab.server("m1").host));
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  const entries = servers.map((server) => [server.key, { ...server.entry(), ...change(server) }]);
  site.members.push({ name: host.name, sb: false, ...Object.fromEntries(entries) });
  writeFileSync(lab.path, JSON.stringify(site));
  return servers;
}

function giveNewerTools(lab: Loopback, names: readonly string[]): void {
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  for (const member of site.members)
    if (names.includes(member.name)) member.nb.toolPrefix = ["env", `PATH=${newerPath}`];
  writeFileSync(lab.path, JSON.stringify(site));
}

let runs = 0;
async function ovnha(lab: Loopback, ...args: string[]): Promise<{ code: number; text: string; lastLine: string }> {
  const work = args[0] === "recover" ? [] : ["--work", join(lab.folder, `work${++runs}`)];
  const site = args.includes("--site") ? [] : ["--site", lab.path];
  const { code, out, err } = await runWith({ environment: lab.environment }, ...args, ...work, ...site, "--yes");
  return { code, text: `${out}${err}`.replace(/\s+/g, " "), lastLine: out.trim().split("\n").at(-1)?.trim() ?? "" };
}

async function voters(lab: Loopback): Promise<number[]> {
  const texts = await Promise.all(lab.keys.map(async (key) => (await lab.leader(key)).status()));
  return texts.map((text) => text.match(/ at tcp:/g)?.length ?? 0);
}

describe.skipIf(realOvs() === "skip")("a join", { timeout: 300_000 }, () => {
  test("is taken back if the new voter dies, and the last line finishes it", async () => {
    await using lab = await startLoopback();
    const fails = join(lab.folder, "fails");
    writeFileSync(fails, "yes");
    // The server is killed as soon as it is a member, and its next start fails with an error in its log.
    const script = `[ -s "$0" ] || exit 0
      ovsdb-client wait "unix:$1.sock" OVN_Southbound connected && kill -KILL "$(cat "$1.pid")"
      ovsdb-server "$2" --log-file="$3" --pidfile="$0/pid" || true`;
    const [, south] = addMember(lab, (server) => {
      const dies = ["sh", "-c", script, fails, server.run, server.file, server.log];
      return server.key === "sb" ? { start: [...(server.entry()["start"] as string[][]), dies] } : {};
    });

    const failed = await ovnha(lab, "join", "m4");
    expect(failed.code, failed.text).toBe(3);
    expect(failed.text).toMatch(/OVN_Southbound log on m4 says "\S+EMER\S+pid\S* create failed/);
    expect(failed.text).not.toContain("resume");
    expect(await voters(lab)).toEqual([4, 3]);
    expect(south?.pid()).toBeUndefined();
    expect(failed.lastLine).toBe(`ovnha join m4 --db sb --site ${lab.path}`);

    writeFileSync(fails, "");
    const again = await ovnha(lab, ...failed.lastLine.split(" ").slice(1));
    expect(again.code, again.text).toBe(0);
    expect(await voters(lab)).toEqual([4, 4]);
  });

  test("is refused beside a dead voter, also if the others are a majority of the larger cluster", async () => {
    await using lab = await startLoopback({ members: 4, databases: ["nb"] });
    await fault(lab, "dead", "m4");
    addMember(lab);
    const { code, text } = await ovnha(lab, "join", "m5");
    expect([code, text]).toEqual([1, expect.stringContaining(`ovnha kick nb ${lab.server("m4").address}`)]);
    expect(await voters(lab)).toEqual([4]);
  });

  describe.skipIf(NEWER === undefined || ovsVersion() !== "3.1.0")("across the change of the log format", () => {
    test("is refused for an older host by join, replace and recover", async () => {
      await using lab = await startLoopback({ databases: ["nb"] });
      writeFileSync(join(lab.folder, "path"), newerPath);
      for (const server of lab.servers("nb")) {
        await server.service("stop");
        await server.join();
      }
      const refusal = /m\d has Open vSwitch 3\.1\.0, .* 3\.1\.0 crashes/;
      giveNewerTools(lab, ["m1", "m2", "m3"]);
      addMember(lab);
      expect(await ovnha(lab, "join", "m4")).toMatchObject({ code: 1, text: expect.stringMatching(refusal) });

      lab.writeSite();
      giveNewerTools(lab, ["m1", "m2"]);
      await fault(lab, "wiped", "m3");
      await lab.leader();
      for (const command of [["replace", "m3"], ["recover"]])
        expect(await ovnha(lab, ...command)).toMatchObject({ code: 1, text: expect.stringMatching(refusal) });
      expect(lab.server("m3").pid()).toBeUndefined();
    });

    test("is refused for a newer host, whose start script would convert the schema", async () => {
      await using lab = await startLoopback({ databases: ["nb"] });
      addMember(lab, () => ({ toolPrefix: ["env", `PATH=${newerPath}`] }));
      const { code, text } = await ovnha(lab, "join", "m4");
      expect([code, text]).toEqual([1, expect.stringContaining(" 3.1 on m4, or first upgrade m1, m2, m3")]);
      expect(await voters(lab)).toEqual([3]);
    });
  });
});
