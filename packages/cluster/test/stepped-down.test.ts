/** Detecting an election between two observations. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { hasSteppedDown } from "../src/notices/databases.ts";

test("a leader has stepped down only if it says so", () => {
  const after = (change: (cluster: SampleCluster) => unknown): boolean => {
    const later = new SampleCluster(3);
    change(later);
    return hasSteppedDown(new SampleCluster(3).observation(), later.observation());
  };
  expect(after((cluster) => cluster.at(1).change(() => ({ role: "follower" })))).toBe(true);
  expect(after((cluster) => cluster.at(1).change(() => ({ term: 999 })))).toBe(true);
  expect(after((cluster) => cluster.at(2).change(() => ({ role: "candidate", term: 999 })))).toBe(false);
  expect(after((cluster) => cluster.kill(1))).toBe(false);
});
