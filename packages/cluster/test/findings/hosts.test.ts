import { addressOf, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import { describe, expect, it } from "vitest";
import { assess, type Finding, type FindingCode } from "../../src/index.ts";
import { withSiteAddresses } from "./host-cases.ts";

const found = (built: SampleCluster, wanted: FindingCode): Finding[] =>
  assess(built.observation()).databases[0]?.findings.filter(({ code }) => code === wanted) ?? [];

describe("another address in the site file", () => {
  const changed = (built: SampleCluster, address = addressOf(33)): Finding[] =>
    found(withSiteAddresses(built, address), "address-changed");
  const MOVED = [
    { severity: "warning", members: ["node3"], remedy: { text: expect.stringContaining("ovnha recover") } },
  ];

  it("is a warning if the member runs, and the others cannot connect to it", () => {
    const built = new SampleCluster(3);
    for (const index of [1, 2])
      built.at(index).change(({ connections = [] }) => ({
        connections: connections.map((link) => ({
          ...link,
          isConnected: link.direction === "in" || link.nickname !== shortOf(3),
        })),
      }));
    expect(changed(built)).toMatchObject(MOVED);
  });

  it("is found in the file of a stopped member, and in the configuration if it has none", () => {
    const file = { path: "/db", address: addressOf(3) };
    const allStopped = new SampleCluster(3).kill(1).kill(2).kill(3);
    expect(changed(allStopped.disk(3, { process: "stopped", file }))).toMatchObject(MOVED);
    expect(changed(new SampleCluster(3).kill(3).disk(3, { process: "stopped" }))).toMatchObject(MOVED);
  });

  it("only asks for a corrected site file while the old address works", () => {
    expect(changed(new SampleCluster(3))).toMatchObject([{ severity: "info" }]);
  });

  it.each([addressOf(3), "tcp:[10.0.0.3]:6643", "tcp:node3.example:6643"])("is not %s", (address) => {
    expect(changed(new SampleCluster(3), address)).toEqual([]);
    expect(changed(new SampleCluster(3).kill(3), address)).toEqual([]);
  });
});

it("a clock that is off is reported from a minute on, and does not change the health", () => {
  const off = (clockOffsetMs: number): SampleCluster =>
    new SampleCluster(3).disk(2, { process: "unknown", clockOffsetMs });
  expect(found(off(59_000), "clock-offset")).toEqual([]);
  expect(found(off(-3_599_000), "clock-offset")).toMatchObject([
    { members: ["node2"], evidence: [{ text: "the clock of node2 is 60 min behind" }] },
  ]);
  expect(assess(off(3_600_000).observation()).health).toBe("ok");
});

it("the reason is shown why no command reaches a member that serves its clients", () => {
  const built = new SampleCluster(3);
  const error = { code: "RUNNER", reason: "TRANSPORT_FAILED", message: "sudo: a password is required" } as const;
  built.at(3).status = { ok: false, error, via: "sudo", atMs: 0, tookMs: 1 };
  expect(found(built, "control-silent")).toMatchObject([{ evidence: [{ text: error.message }] }]);
});
