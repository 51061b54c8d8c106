/** What a bare `protect` installs and allows, and what the check demands of its disk guards. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DiskFacts } from "@ovnha/cluster/core";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { changeRow, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, onTestFinished, test } from "vitest";
import { guardStatus } from "../../src/protect/check/systemd.ts";
import { type InstallFacts, planInstall, type ProtectedHost } from "../../src/protect/plan.ts";
import { allowHealing, revokeHealing } from "../../src/protect/site-edits.ts";
import type { ProtectionStep } from "../../src/protect/types.ts";
import { changing, factsOf, gist, GUARD, installed, withoutContinuousBackup, written } from "./facts.ts";

function outcome(facts: InstallFacts): object {
  const plan = planInstall(facts);
  return {
    may: plan.may,
    editsSite: plan.steps.some(({ title }) => title.includes("keeper.may")),
    addsContinuousBackup: "ovnha-continuous-backup.service" in written(plan, "here"),
    writesGuard: GUARD in written(plan, "node1"),
  };
}

const STANDARD = { may: ["heal"], editsSite: true, addsContinuousBackup: true, writesGuard: true };

describe("a first run", () => {
  test("installs everything, and allows heal before it installs a unit", () => {
    expect(outcome(factsOf())).toEqual(STANDARD);
    const { warnings, steps } = planInstall(factsOf());
    expect([warnings, steps[0]?.title]).toEqual([[], expect.stringContaining("keeper.may")]);
  });

  test("adds no continuous backup, guard or heal to an active server with a standby, and says why", () => {
    const standalone = (count: number): InstallFacts => {
      const cluster = new SampleCluster(count);
      for (let at = 1; at <= count; at++) changeRow(cluster, at, { model: "standalone", cid: undefined });
      return factsOf(undefined, cluster);
    };
    expect(outcome(standalone(1))).toEqual(STANDARD);
    expect(outcome(standalone(2))).toEqual({
      may: [],
      editsSite: false,
      addsContinuousBackup: false,
      writesGuard: false,
    });
    expect(planInstall(standalone(2)).warnings).toEqual([expect.stringContaining("single standalone server")]);
    expect(planInstall({ ...installed(standalone(2)), continuous: true }).warnings).toHaveLength(1);
  });

  test("keeps an explicit keeper.may, and says what a wipe then needs", () => {
    const facts = factsOf("keeper: { may: [] }\n");
    expect(outcome(facts)).toEqual({ ...STANDARD, may: [], editsSite: false });
    expect(planInstall(facts).warnings).toEqual([expect.stringContaining("ovnha recover")]);
  });

  test("without the continuous backup installs no guard, and the next run keeps that choice", () => {
    const facts = { ...factsOf("backups: /b\nkeeper: { may: [] }\n"), continuous: false };
    expect(outcome(facts)).toEqual({ may: [], editsSite: false, addsContinuousBackup: false, writesGuard: false });
    expect(planInstall(facts).warnings).toEqual([expect.stringContaining("disk guards are not installed")]);
    expect(planInstall({ ...installed(facts), continuous: undefined }).steps).toEqual([]);
  });
});

describe("on a site that an earlier version has protected", () => {
  const earlier = withoutContinuousBackup(installed(factsOf()));
  const upgrade = { ...earlier, shipped: { ...earlier.shipped, sha256: "newer" } };

  test("an upgrade allows nothing, and keeps the guards", () => {
    expect(outcome(upgrade)).toEqual({ may: [], editsSite: false, addsContinuousBackup: false, writesGuard: true });
  });

  test("a second keeper is allowed nothing either", () => {
    const standby = changing(upgrade, "here", { own: {}, enabled: [], active: [] });
    expect(outcome(standby)).toMatchObject({ may: [], editsSite: false });
  });

  test("heal in the site file brings the continuous backup", () => {
    const site = { ...upgrade.site, keeper: { may: ["heal"] as const } };
    expect(outcome({ ...upgrade, site })).toEqual({ ...STANDARD, editsSite: false });
  });
});

describe.skipIf(process.platform !== "linux")("the site file", () => {
  const MEMBERS = "# Ours.\nmembers: [{ name: m1, address: 192.0.2.1 }]\n";
  const WEBHOOK = "webhook: 'https://hooks.invalid/secret'";

  function siteFile(text: string) {
    const folder = temporaryFolder();
    onTestFinished(() => removeFolder(folder));
    const path = join(folder, "site.yaml");
    writeFileSync(path, text);
    const read = () => ({ ...parseSite(readFileSync(path, "utf8"), path), path });
    return { path, read };
  }

  function run(steps: readonly ProtectionStep[] = []): void {
    expect(JSON.stringify(steps)).not.toContain("secret");
    for (const [program = "", ...args] of steps.flatMap(({ commands }) => commands))
      execFileSync(program, args, { stdio: "pipe" });
  }

  test.each([
    ["no keeper", MEMBERS],
    ["a block", `keeper: # Alerts.\n  # Chat.\n\n    ${WEBHOOK}\n${MEMBERS}`],
    ["Windows line ends", `${MEMBERS}keeper:\n  ${WEBHOOK}\n`.replaceAll("\n", "\r\n")],
  ])("with %s gets heal, and the undo restores its text", (_, text) => {
    const { read } = siteFile(text);
    const before = read();
    run(allowHealing(before, "here").steps);
    expect(read().keeper).toEqual({ ...before.keeper, may: ["heal"] });
    run(revokeHealing(read(), "here"));
    expect(read().text).toBe(text);
  });

  test("with a keeper in braces gets heal", () => {
    const { read } = siteFile(`${MEMBERS}keeper: { ${WEBHOOK} } # Chat.\n`);
    run(allowHealing(read(), "here").steps);
    expect(read().text).toBe(`${MEMBERS}keeper: { may: [heal], ${WEBHOOK} } # Chat.\n`);
  });

  test("keeps through the undo a setting that the operator has added below heal", () => {
    const { path, read } = siteFile(MEMBERS);
    run(allowHealing(read(), "here").steps);
    writeFileSync(path, `  ${WEBHOOK}\n`, { flag: "a" });
    run(revokeHealing(read(), "here"));
    expect(read().keeper).toEqual({ webhook: "https://hooks.invalid/secret" });
  });

  test("in UTF-16 is not damaged", () => {
    const { path, read } = siteFile(MEMBERS);
    const { steps } = allowHealing(read(), "here");
    writeFileSync(path, `\uFEFF${MEMBERS}`, "utf16le");
    expect(() => run(steps)).toThrow(/Save it as UTF-8/);
    expect(readFileSync(path, "utf16le")).toBe(`\uFEFF${MEMBERS}`);
  });
});

describe("the disk guards", () => {
  const DISK: DiskFacts = { process: "running" };
  const ADMITTED: DiskFacts = { ...DISK, guard: { verdict: "admitted", message: "" } };

  function siteWith(second: DiskFacts | undefined, change: Partial<ProtectedHost>): InstallFacts {
    const cluster = new SampleCluster().disk(1, ADMITTED).disk(3, ADMITTED);
    if (second !== undefined) cluster.disk(2, second);
    const facts = installed(factsOf(undefined, cluster));
    const hosts = facts.hosts.map((host) => ({ ...host, identity: `${host.identity} /var/lib/ovn/ovnsb_db.db` }));
    return changing({ ...facts, hosts }, "node2", change);
  }

  test.each<[string, string, DiskFacts | undefined, Partial<ProtectedHost>, string[]]>([
    ["working", "node1, node2, node3", ADMITTED, {}, []],
    ["failing", "node2 crashed", ADMITTED, { hasGuardCrashed: true }, ["node2 Enable"]],
    ["failing", "node2 has left no proof", DISK, {}, ["node2 Enable"]],
    ["failing", "--leave-verdict", DISK, { own: {}, foreign: [`/etc/systemd/system/${GUARD}`] }, ["node2 Enable"]],
    [
      "failing",
      "node2 has another version",
      ADMITTED,
      { own: { [GUARD]: "# For ovnha.mjs with the SHA-256 01.\n" } },
      ["node2 Enable"],
    ],
    ["unknown", "on node2, because", undefined, {}, []],
  ])("are %s: %s", (state, text, disk, change, remedy) => {
    const facts = siteWith(disk, change);
    const { site, hosts, observation } = facts;
    const status = guardStatus(site, { hosts, failures: [], identitiesInRam: [] }, observation, hosts.slice(3));
    expect(status).toEqual({ state, text: expect.stringContaining(text) });
    expect(gist(planInstall(facts))).toEqual(remedy);
  });
});
