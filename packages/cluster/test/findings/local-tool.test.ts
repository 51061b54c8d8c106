/** A program that this machine lacks is not blamed on the members. */
import { localRunner } from "@ovnha/runner";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { MISSING_TOOL } from "../../src/findings/local-tool.ts";
import { assess } from "../../src/index.ts";
import { timed } from "../../src/observe/edge/ask.ts";

it.each([
  ["control-silent", ["status"]],
  ["no-answer", ["status", "server"]],
])("%s names this machine", async (code, requests) => {
  const failed = await timed("ssh m1", () => localRunner().run("ovnha-no-such-program", []));
  const healthy = JSON.stringify(new SampleCluster(3).observation());
  const seen = JSON.parse(healthy, (key, value) => (requests.includes(key) && value.ok === true ? failed : value));
  const findings = assess(seen).databases.flatMap((database) => database.findings);
  expect(findings.find((finding) => finding.code === code)?.title).toBe(MISSING_TOOL.title);
});
