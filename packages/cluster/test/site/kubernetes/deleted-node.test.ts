/** A member whose Node was deleted is named by its address. A script stands in for kubectl. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { runnerOf } from "../../../src/reach/edge/runners.ts";

test("no file pod is created for a member without a Node", async () => {
  const kubectl = join(temporaryFolder(), "kubectl");
  writeFileSync(kubectl, `#!/bin/sh\necho "$*" >>"$0.calls"\necho '{"items":[]}'\n`, { mode: 0o700 });
  const runner = runnerOf({ kind: "pod", node: "10.0.0.5", kubectl, filePod: {} });
  await expect(runner.run("true", [])).rejects.toMatchObject({ code: "UNREACHABLE" });
  expect(readFileSync(`${kubectl}.calls`, "utf8")).not.toContain("create");
});
