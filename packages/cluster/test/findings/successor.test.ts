/** A member that was asked to lead can lose that election, as in the first one of a rebuilt cluster. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess } from "../../src/index.ts";

const RECEIVED = "received leadership transfer from 1111 in term 1";
const COMPACTED = "OVN_Southbound: Database compaction took 4200ms";
const LOST = "server 2222 is leader for term 3";

function codesAfter(...texts: string[]): string[] {
  const built = new SampleCluster(3);
  const logText = texts.map((text) => `2023-11-14T22:13:20.000Z|00012|raft|INFO|${text}\n`).join("");
  Object.assign(built.at(2), { logText });
  return assess(built.observation()).databases.flatMap(({ findings }) => findings.map(({ code }) => code));
}

test("a compaction counts only until the cluster has a leader, whoever that is", () => {
  expect(codesAfter(RECEIVED, COMPACTED, LOST)).toContain("successor-compacting");
  expect(codesAfter(RECEIVED, LOST, COMPACTED)).not.toContain("successor-compacting");
});
