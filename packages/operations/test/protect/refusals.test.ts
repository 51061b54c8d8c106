/** What keeps `protect` from changing anything, and what `doctor` says of a guard. The hosts' answers are given, so no unit is read. */
import { chownSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { observe, type Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { startSite } from "@ovnha/testkit/site";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { SiteMemory } from "../../src/memory/edge/site-memory.ts";
import { readHosts } from "../../src/protect/edge/hosts.ts";
import { readHostState } from "../../src/protect/host-scripts.ts";
import { serverIdsOf } from "../../src/protect/plan.ts";
import { checkProtection, findUnprotected, planProtection, protect } from "../../src/index.ts";

vi.mock("../../src/protect/edge/hosts.ts", { spy: true });

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

describe("on hosts that answer as given", () => {
  const path = join(folder, "my site.yaml");
  const text = "members: [{ name: m1, address: 192.0.2.1, ssh: m1, nb: false }]\n";
  writeFileSync(path, text);
  const site: Site = { ...parseSite(text, path), path };
  const SYSTEMD = "user 0\nmachine one\n";
  afterEach(() => void vi.restoreAllMocks());

  function answer(member: string, here = SYSTEMD): void {
    const hosts = [
      { ...readHostState(member), name: "m1", member: site.members[0], isHere: false },
      { ...readHostState(here), name: "here", isHere: true },
    ];
    vi.mocked(readHosts).mockResolvedValue({ hosts, failures: [] });
  }

  const runAs = (uid: number): unknown => vi.spyOn(process, "getuid").mockReturnValue(uid);

  test.each([
    [/^m1 does not use systemd/, "user 0\n", SYSTEMD],
    [/^This machine does not use systemd/, SYSTEMD, "user 0\n"],
    [/^m1: .*sudo: true/, "user 1000\nmachine two\n", SYSTEMD],
  ])("a plan is refused with %s", async (reason, member, here) => {
    runAs(0);
    answer(member, here);
    const plan = await planProtection(site, { install: "undo" });
    expect(plan).toMatchObject({ blockers: [expect.stringMatching(reason)], steps: [] });
  });

  test("another user than root is told the command for the undo, and not that for an installation", async () => {
    runAs(1000);
    answer(SYSTEMD);
    const { blockers } = await planProtection(site, { install: "undo" });
    expect(blockers).toEqual([expect.stringContaining(`\`sudo ovnha protect --undo --site '${path}'\``)]);
  });

  test("a site file of another user is refused with a command that works wherever the file is", async () => {
    if (process.getuid?.() === 0) chownSync(path, 1000, 1000);
    runAs(0);
    answer(SYSTEMD);
    const { blockers } = await planProtection(site, { install: { program: "", units: {} } });
    expect(blockers).toEqual([expect.stringContaining(`sudo chown root: '${path}'`)]);
  });

  test("a host that does not answer in time is not said to lack the services", async () => {
    const member = { ...readHostState(`${SYSTEMD}text:ovnha-check-dirs@.service [Unit]\n`), member: site.members[0] };
    const failure = "Cannot inspect here: timed out.";
    vi.mocked(readHosts).mockResolvedValue({ hosts: [{ ...member, name: "m1", isHere: false }], failures: [failure] });
    const memory = new SiteMemory(site, join(folder, "state"));
    const observation = new SampleCluster().disk(1, { process: "running" }).observation();
    const { parts, unprotected } = await checkProtection(site, { memory, observation, quick: true });
    expect(parts).toContainEqual({ name: "keeper", state: "unknown", text: failure });
    expect(unprotected.map(({ code }) => code)).toEqual(["keeper-rights"]);
  });

  test.each([
    ["node v26.0.0\ninstalled yes\n", false],
    ["node v18.20.5\ninstalled yes\n", true],
    ["installed yes\n", true],
    ["node v27.0.0\n", true],
  ])("with %j, a guard counts as missing: %s", async (state, isMissing) => {
    const server = "active ovn-ovsdb-server-sb.service\nidentity /var/lib/ovn/ovnsb_db.db\n";
    answer(`${SYSTEMD}${server}enabled ovnha-check-dirs@sb.service\ntext:ovnha-check-dirs@.service [Unit]\n${state}`);
    const found = await findUnprotected(site, { memory: new SiteMemory(site, join(folder, "state")) });
    expect(found.some(({ code }) => code === "no-guard")).toBe(isMissing);
  });

  const WITH_NODE = `${SYSTEMD}node v26.15.1\n`;
  const KEEPER = "active ovnha-keep.service\n";
  const TIMER = "active ovnha-backup.timer\n";
  const unitsFor = (file: string): string =>
    `text:ovnha-keep.service Environment=OVNHA_SITE=${file}\ntext:ovnha-backup.service .\ntext:ovnha-backup.timer .\n`;

  async function unprotected(member: string, here: string, backups?: string): Promise<Record<string, string>> {
    answer(WITH_NODE + member, `${WITH_NODE}${here}active ovnha-continuous-backup.service\n`);
    const memory = new SiteMemory(site, join(folder, "state"));
    // A keeper that was stopped leaves its last decision behind.
    vi.spyOn(memory, "lastDecision").mockResolvedValue({} as never);
    const found = await findUnprotected({ ...site, ...(backups && { backups }) }, { memory });
    return Object.fromEntries(found.map(({ code, text }) => [code, text]));
  }

  test("a keeper and a timer that were stopped are named with their host", async () => {
    expect(await unprotected("", unitsFor(path), "/srv")).toMatchObject({
      "no-keeper": expect.stringMatching(/on this machine\..*\nsystemctl enable --now ovnha-keep.service$/),
      "no-backups": expect.stringMatching(/\nsystemctl enable --now ovnha-backup.timer$/),
    });
    expect((await unprotected(unitsFor(path), "", "/srv"))["no-keeper"]).toMatch(/\bm1\b.*\nsystemctl enable --now/);
  });

  test.each([
    ["here", ["keeper-rights"], "", unitsFor(path) + KEEPER + TIMER, "/srv"],
    ["here, written by hand", ["keeper-rights"], "", KEEPER + TIMER, "/srv"],
    ["here, without a folder", ["no-backups", "keeper-rights"], "", unitsFor(path) + KEEPER + TIMER, undefined],
    ["here, with another site file", [], "", unitsFor("/etc/other.yaml") + KEEPER + TIMER, "/srv"],
    ["on a member", [], unitsFor(path) + KEEPER + TIMER, "", undefined],
    ["on a member, and are stopped here", [], KEEPER + TIMER, unitsFor(path), "/srv"],
  ])("if the units run %s, this is not protected: %j", async (_, codes, member, here, backups) => {
    expect(Object.keys(await unprotected(member, here, backups))).toEqual(codes);
  });

  test.each([
    ["", { command: "ovnha protect" }],
    [unitsFor(path), { command: "ovnha protect --continuous" }],
    ["text:ovnha-continuous-backup.service .\n", { text: expect.stringContaining("enable --now ovnha-continuous") }],
    ["active ovnha-continuous-backup.service\n", undefined],
  ])("with %j, the advice about a continuous backup is %j", async (state, advice) => {
    answer(WITH_NODE + state);
    const cluster = {
      ...site,
      members: ["m1", "m2", "m3"].flatMap((name) => site.members.map((member) => ({ ...member, name }))),
    };
    const found = await findUnprotected(cluster, { memory: new SiteMemory(site, join(folder, "state")) });
    expect(found.filter(({ code }) => code === "no-continuous-backup")).toMatchObject(advice ? [advice] : []);
  });
});

test.skipIf(process.platform !== "linux")(
  "no step runs while an operation is under way, or after a server got another id",
  async () => {
    await using real = await startSite();
    const { site } = real;
    const mark = join(folder, "ran");
    const serverIds = serverIdsOf(await observe(site));
    const plan = {
      blockers: [],
      warnings: [],
      serverIds,
      steps: [{ at: "here", title: "Mark", commands: [["touch", mark]] }],
    };

    const claim = join(dirname(site.members[0]?.databases.nb.file ?? ""), "ovnha-claim.f-1-1-f");
    writeFileSync(claim, "");
    await expect(protect(site, plan)).rejects.toThrow(/^nothing was changed: another operation/);
    rmSync(claim);

    const earlier = "00000000-aaaa-4bbb-8ccc-000000000000";
    await expect(protect(site, { ...plan, serverIds: serverIds.with(2, earlier) })).rejects.toMatchObject({
      code: "REFUSED",
      message: expect.stringContaining(earlier),
    });
    expect(existsSync(mark)).toBe(false);

    await protect(site, plan);
    expect(existsSync(mark)).toBe(true);
  },
);
