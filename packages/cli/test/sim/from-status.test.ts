/** `ovnha sim plan --status`: the plan begins with what the members report. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Ran, run } from "../support/terminal.ts";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "ovnha-plan-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const IDS = { aaaa: 1, bbbb: 2, cccc: 3 } as const;
type Id = keyof typeof IDS;

/** What a member prints; `aaaa` leads. */
function status(
  id: Id,
  more: {
    readonly role?: string;
    readonly leader?: string;
    readonly ghost?: boolean;
    readonly term?: number;
    readonly database?: string;
  } = {},
): string {
  const role = more.role ?? (id === "aaaa" ? "leader" : "follower");
  const others = (Object.keys(IDS) as Id[]).filter((other) => other !== id);
  const servers = (Object.keys(IDS) as Id[]).map((each) => `    ${each} (${each} at tcp:10.0.0.${IDS[each]}:6643)`);
  if (more.ghost === true) servers.push("    9f9f (9f9f at tcp:10.0.0.3:6643)");
  const text = `${id}
Name: ${more.database ?? "OVN_Northbound"}
Cluster ID: d8b5 (d8b5a1d6-0000-4000-8000-000000000000)
Server ID: ${id} (${id}0000-0000-4000-8000-000000000000)
Address: tcp:10.0.0.${IDS[id]}:6643
Status: cluster member
Role: ${role}
Term: ${more.term ?? 7}
Leader: ${more.leader ?? (role === "leader" ? "self" : "aaaa")}
Vote: unknown

Election timer: 2000
Log: [2, 30]
Connections: ${others.map((other) => `->${other} <-${other}`).join(" ")}
Servers:
${servers.join("\n")}
`;
  const path = join(folder, `${id}-${Math.random()}.txt`);
  writeFileSync(path, text);
  return path;
}

const plan = (...args: readonly string[]): Promise<Ran> => run("sim", "plan", "--seeds", "2", "--down", "2s", ...args);

test("the leader goes last, and steps name ids and addresses", async () => {
  const { code, out } = await plan("--status", status("aaaa"));
  expect(code).toBe(0);
  expect(out).toContain("aaaa, bbbb, cccc; leader aaaa; 0 unresponsive servers; election timer 2000 ms");
  expect(out).toContain("bbbb, cccc, aaaa with SIGTERM");
  expect(out).toContain("1. ovnha restart NAME-OF-bbbb\n");
  expect(out).toMatch(/steps on bbbb at tcp:10\.0\.0\.2:6643, then on cccc .* on aaaa .*\n {5}kill -TERM/s);
  expect(out).not.toMatch(/\bm\d\b/);
  const json = JSON.parse((await plan("--json", "--status", status("aaaa"))).out) as { live: { labels: object } };
  expect(json.live.labels).toMatchObject({ m2: "m2 (bbbb at tcp:10.0.0.2:6643)" });
});

test("while a member is inactive, no other member is restarted", async () => {
  const files = [status("aaaa"), status("bbbb"), status("cccc", { role: "candidate", leader: "unknown" })];
  const { code, out } = await plan("--status", ...files);
  expect(code).toBe(1);
  expect(out).toContain("cccc at tcp:10.0.0.3:6643 is not participating");
  expect(out).not.toContain("tolerates");
  expect(out).not.toContain("kill -TERM");
  const json = JSON.parse((await plan("--json", "--status", ...files)).out) as Record<string, unknown>;
  expect(json).toMatchObject({
    ...{ version: 1, live: { inactive: [{ member: "m3", id: "cccc" }] }, meetsTarget: false, steps: [] },
    why: expect.stringContaining("it is a candidate"),
  });
});

test("a leader of an older term is inactive, though it does not know", async () => {
  const files = [status("aaaa", { term: 5 }), status("bbbb", { term: 6, leader: "cccc" })];
  const { code, out } = await plan("bbbb,aaaa,cccc", "--status", ...files);
  expect(code).toBe(1);
  expect(out).toMatch(/10\.0\.0\.1: .* term 5, but term 6 has a leader/);
  expect(out).not.toContain("kill -TERM");
  const behind = await plan("--status", status("cccc", { term: 5 }), status("aaaa"));
  expect(behind.out).toMatch(/from term 5, but term 7/);
});

test("without a leader, no member is restarted", async () => {
  const alone = { role: "candidate", leader: "unknown" };
  const { out } = await plan("--status", status("aaaa", alone), status("bbbb", alone), status("cccc", alone));
  expect(out).toMatch(/^Do not restart any member now.*no member .* reports a leader/s);
});

test("a ghost is kicked by its id, in a step of its own that no gate for whole clusters holds up", async () => {
  const files = (["aaaa", "bbbb", "cccc"] as const).map((id) => status(id, { ghost: true }));
  const { code, out } = await plan("--status", ...files);
  expect(code).toBe(1);
  const [before, kick] = [out.indexOf("1. Verify that:"), out.indexOf("cluster/kick OVN_Northbound 9f9f")];
  const [each, first] = [out.indexOf("1. Wait until:"), out.indexOf("kill -TERM")];
  expect([before, kick, each, first].every((at) => at > 0)).toBe(true);
  expect([before, kick, each, first]).toEqual([before, kick, each, first].toSorted((a, b) => a - b));
});

test("without the leader's own answer, neither a restart nor a kick is advised", async () => {
  const files = (["bbbb", "cccc"] as const).map((id) => status(id, { ghost: true }));
  const { code, out } = await plan("--status", ...files);
  expect(code).toBe(1);
  expect(out).toMatch(/^Do not restart any member yet. Get the leader's/);
  expect(out).not.toMatch(/cluster\/kick|kill -TERM|never becomes ready|simulation treats/);
});

test("commands are those of the database that was asked; of two, the worse or that of --db", async () => {
  const files = (["aaaa", "bbbb", "cccc"] as const).map((id) =>
    status(id, { ghost: true, database: "OVN_Southbound" }),
  );
  const { out } = await plan("--status", ...files);
  expect(out).toContain("ovs-appctl -t /var/run/ovn/ovnsb_db.ctl cluster/kick OVN_Southbound 9f9f");
  expect(out).toContain('kill -TERM "$(cat /var/run/ovn/ovnsb_db.pid)"\n');
  expect(out).toContain("1. ovnha kick sb 9f9f\n");
  expect(out).not.toContain("ovnnb_db");
  expect(out.split("\n").filter((line) => /^ +(ovs-appctl|kill) /.test(line) && line.length > 80)).toEqual([]);
  const first = await plan("--status", ...files, status("aaaa"));
  expect(first.out).toBe(out);
  expect(first.err).toMatch(/only OVN_Southbound.*OVN_Northbound.*--db/);
  expect(await plan("--db", "sb", "--status", status("aaaa"), ...files)).toMatchObject({ out, err: "" });
  expect(await plan("--db", "nb", "--status", ...files)).toMatchObject({ code: 64 });
  expect(await plan("--db", "nb")).toMatchObject({ code: 64 });
});

test("members may be named by their ids; what contradicts the answers is refused, another timer is told", async () => {
  const files = [status("aaaa"), status("bbbb"), status("cccc")];
  const named = await plan("cccc,bbbb,aaaa", "--timer", "1s", "--status", ...files);
  expect(named.out).toContain("cccc, bbbb, aaaa with SIGTERM");
  expect(named.out).toMatch(/2000 ms.* 1000 ms .*--timer/);
  for (const [option, value, said] of [
    ["--members", "5", "3"],
    ["--ghosts", "1", "0"],
  ] as const) {
    const { code, err } = await plan(option, value, "--status", ...files);
    expect(code).toBe(64);
    expect(err).toMatch(new RegExp(`${option} ${value} .*cluster/status.* ${said}\\b`));
  }
});

test("a file that is not there is named", async () => {
  const { code, err } = await plan("--status", "nope.txt");
  expect(code).toBe(64);
  expect(err).toContain("--status nope.txt: no such file");
});

test("a wipe that goes well is still told what it costs, and one restart needs no wait", async () => {
  const wiped = await plan("--wipe", "--kick", "--how", "exit");
  expect(wiped.out).toContain("Keep the disks");
  expect(wiped.out).toMatch(/3 of 4 with 3 servers .* no failures/);
  const one = await plan("m1");
  expect(one.out).toMatch(/^Follow this plan\. /);
  expect(one.out).toContain("steps on m1:\n");
});

test("the advice to kick a server that may only be down has its warning, and no plan leaves only two members", async () => {
  const file = status("aaaa");
  writeFileSync(file, readFileSync(file, "utf8").replace("->cccc <-cccc", "(->cccc)"));
  const { code, out } = await plan("--status", file);
  expect(code).toBe(1);
  expect(out).toMatch(/^Do not restart any member now\. The cluster tolerates no failure.* only down.* bring it back/s);
  expect(out).not.toContain("Do this");
  const files = (["aaaa", "bbbb", "cccc"] as const).map((id) => status(id, { ghost: true }));
  expect((await plan("--status", ...files)).out).toMatch(/Do this instead.* only down.*cluster\/kick/s);
});

test("a cluster that needs a repair gets no table and no file", async () => {
  const files = [status("aaaa"), status("cccc", { role: "candidate", leader: "unknown" })];
  const page = join(folder, "plan.html");
  const { code, out, err } = await plan("--wait", "10s,20s", "--write", page, "--status", ...files);
  expect([code, existsSync(page)]).toEqual([1, false]);
  expect(out).toMatch(/^Do not restart any member now/);
  expect(out).not.toContain("minimum wait");
  expect(err).toContain("was not written");
});

test("a table has that warning too, unless the IDs are known to be stale", async () => {
  const file = status("aaaa");
  writeFileSync(file, readFileSync(file, "utf8").replace("->cccc <-cccc", "(->cccc)"));
  const table = async (...args: string[]): Promise<string> => (await plan("--wait", "10s,20s", ...args)).out;
  expect(await table("--status", file)).toContain("permanently gone");
  expect(JSON.parse(await table("--json", "--status", file)).answer).toContain("permanently gone");
  expect(JSON.parse(await table("--json", "--ghosts", "1")).answer).not.toContain("permanently gone");
});
