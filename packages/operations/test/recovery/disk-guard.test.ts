/** What a recovery says about a second cluster that it cannot reach, and what follows from an admission. */
import { describe, expect, test } from "vitest";
import { assess, type DatabaseObservation, type DiskFacts } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { addressOf, AT_MS, CLUSTER_ID, changeRow, idOf, noAnswer, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { isBootstrapAdmitted } from "../../src/survey/admission.ts";
import { acceptanceOf, admittedStandaloneMs, standaloneAcceptedMs } from "../../src/survey/identity-records.ts";
import { SITE } from "../support/planned.ts";
import { recoveryOf, wipe, withDisks } from "./sample.ts";

const OTHER = "99999999-aaaa-4bbb-8ccc-000000000000";

describe("a second cluster on a member without ssh", () => {
  function reinstalled(index: number): SampleCluster {
    const one = new SampleCluster(3);
    const { server } = one.at(3);
    const asked = { ...one.at(3).asked, address: addressOf(3) };
    Object.assign(one.kill(3).at(3), { server, asked, disk: noAnswer });
    return changeRow(one, 3, { cid: OTHER, sid: idOf(9), leader: true, connected: true, index });
  }
  const doctorsAdvice = (one: SampleCluster): string | undefined =>
    assess(one.observation()).databases[0]?.findings.find(({ code }) => code === "cluster-id-mismatch")?.remedy.text;

  test("is stopped first, and then the host is taken back", () => {
    const one = reinstalled(5);
    const host = { kind: "ssh", user: "root", host: "10.0.0.3", port: 2222 } as const;
    const site: Site = { ...SITE, members: SITE.members.map((member) => ({ ...member, host, tools: host })) };
    const { problems, questions } = recoveryOf(one.observation(), { site });
    expect(problems.join()).toContain("node3: accepts writes for another cluster");
    expect(questions[0]?.remedy).toMatch(
      /^first stop .*`ssh-keygen -R '\[10.0.0.3\]:2222'`.*`ssh -p 2222 root@10.0.0.3 true`.*`ovnha recover`.*`ovnha protect`/,
    );
    expect(doctorsAdvice(one)).toMatch(/^Stop the database servers on node3/);
  });

  test("is not stopped if it has the longer log", () => {
    const one = reinstalled(5_000);
    expect(JSON.stringify(recoveryOf(one.observation()).questions)).not.toContain("first stop");
    expect(doctorsAdvice(one)).toMatch(/^Do not stop/);
  });
});

describe("an admission", () => {
  /** Returns the observation with more facts about the first member's disk. */
  function seenWith(facts: Partial<DiskFacts>, one = new SampleCluster(3)): DatabaseObservation {
    const { database, members } = withDisks(one.observation()).databases[0]!;
    const [first, ...others] = members;
    if (first?.disk?.ok !== true) return expect.fail("no disk");
    return {
      database,
      members: [{ ...first, disk: { ...first.disk, value: { ...first.disk.value, ...facts } } }, ...others],
    };
  }
  const admittedStart = { atMs: AT_MS, replaces: [] };

  test("on Kubernetes is open until a master has a file from it", () => {
    const site = { ...SITE, platform: { admitted: ["sb"] } } as unknown as Site;
    expect(isBootstrapAdmitted(SITE, seenWith({}))).toBe(false);
    expect(isBootstrapAdmitted(site, seenWith({}))).toBe(true);
    expect(isBootstrapAdmitted(site, seenWith({ admittedStart }))).toBe(false);
    expect(isBootstrapAdmitted(site, seenWith({ admittedStart }, wipe(new SampleCluster(3), 1, 2, 3)))).toBe(true);
  });

  test("accepts the new database of a single standalone server, until that is stored", () => {
    const standalone = (count: number) =>
      changeRow(new SampleCluster(count), 1, { model: "standalone", cid: undefined });
    const seen = (facts: Partial<DiskFacts>, count = 1): DatabaseObservation => {
      const { database, members } = seenWith(
        { file: { path: "/db", format: "standalone" }, ...facts },
        standalone(count),
      );
      return { database, members: members.map(({ status: _status, ...member }) => member) };
    };
    const stored = (acceptedMs: number) => ({
      acceptedStandalone: { version: 1, model: "standalone", acceptedMs } as const,
    });
    expect(standaloneAcceptedMs(seen({ admittedStart }))).toBe(AT_MS);
    expect(admittedStandaloneMs(seen({ admittedStart, identity: stored(AT_MS - 1) }))).toBe(AT_MS);
    expect(admittedStandaloneMs(seen({ admittedStart, identity: stored(AT_MS + 1) }))).toBeUndefined();
    expect(admittedStandaloneMs(seen({}))).toBeUndefined();
    expect(admittedStandaloneMs(seen({ admittedStart }, 3))).toBeUndefined();
  });

  test("makes the new cluster the site's, but not the old one, one of two, or a later one", () => {
    expect(acceptanceOf(seenWith({ admittedStart }))?.clusterId).toBe(CLUSTER_ID);
    expect(acceptanceOf(seenWith({ admittedStart: { atMs: AT_MS, replaces: [CLUSTER_ID] } }))).toBeUndefined();
    const survivor = { path: "/db", format: "clustered", clusterId: OTHER } as const;
    const split = new SampleCluster(3).kill(3).disk(3, { process: "stopped", file: survivor });
    expect(acceptanceOf(seenWith({ admittedStart }, split))).toBeUndefined();
    const accepted = { version: 1, clusterId: OTHER, acceptedMs: AT_MS + 1, replaces: [] } as const;
    expect(acceptanceOf(seenWith({ admittedStart, identity: { accepted } }))?.clusterId).toBe(OTHER);
  });
});
