/** Which members `cluster-id-mismatch` names when the majority has the newer cluster. */
import { CLUSTER_ID, nameOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, it } from "vitest";
import { assess, type Finding } from "../../src/index.ts";

const NEW_ID = "99999999-aaaa-4bbb-8ccc-000000000000";

/** Gives these members a cluster of their own, whose log begins at `start`. */
function split(indexes: readonly number[], start = 2): SampleCluster {
  const built = new SampleCluster(3);
  for (const index of indexes)
    built.at(index).change(({ servers = [] }) => ({
      clusterId: { short: "9999", uuid: NEW_ID },
      servers: servers.filter((_line, place) => indexes.includes(place + 1)),
      log: { start, end: start + 500 },
    }));
  return built;
}

function mismatch(built: SampleCluster, expectedId?: string): Finding | undefined {
  const expected = expectedId === undefined ? {} : { clusterIds: { OVN_Southbound: expectedId } };
  const [database] = assess(built.observation(), { expected }).databases;
  return database?.findings.find(({ code }) => code === "cluster-id-mismatch");
}

describe("two clusters", () => {
  it("names two wiped members, also if the site is seen for the first time, and advises no stop", () => {
    const finding = mismatch(split([1, 2]));
    expect(finding?.members).toEqual([nameOf(1), nameOf(2)]);
    expect(finding?.evidence[0]).toMatchObject({ member: nameOf(3), text: expect.stringContaining("wiped") });
    expect(finding?.remedy.isDestructive).toBe(false);
    expect(mismatch(split([1, 2]), CLUSTER_ID)?.members).toEqual([nameOf(1), nameOf(2)]);
  });

  it("names a single wiped member", () => {
    expect(mismatch(split([1]))?.members).toEqual([nameOf(1)]);
  });

  it("names the member that returns with its old file after a rebuild", () => {
    expect(mismatch(split([1, 2], 1_000_000_000))?.members).toEqual([nameOf(3)]);
  });

  it("names the old member if the operator expects the new cluster", () => {
    expect(mismatch(split([1, 2]), NEW_ID)?.members).toEqual([nameOf(3)]);
  });
});
