/** Runs the command line of the installed services, with mocks of Node.js, `sleep` and the program. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";
import { planInstall } from "../../src/protect/plan.ts";
import { PROGRAM } from "../../src/protect/units.ts";
import { factsOf, written } from "./facts.ts";

/** Returns the lines of the journal. After each pause, Node.js has the next of `versions`, where "" means that it is missing. */
function journalOf(unit: string, versions: readonly string[], program = ""): string[] {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const put = (name: string, text: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\ncd '${folder}'\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "versions"), versions.map((version) => `${version}\n`).join(""));
  put("node", "head -n 1 versions | grep . || { echo 'node: not found' >&2; exit 127; }");
  put("sleep", "tail -n +2 versions >rest; mv rest versions; [ -s versions ] || kill $PPID");
  put("ovnha", 'echo "started $1 with $(head -n 1 versions)"');
  const text = written(planInstall({ ...factsOf(), continuous: true }), "here")[unit] ?? "";
  const [, line = ""] = /^ExecStart=(.*)/m.exec(text.replaceAll("\\\n", " ")) ?? [];
  const command = line.replaceAll("$$", "$").replace(PROGRAM, program || join(folder, "ovnha"));
  const env = { PATH: `${folder}:${process.env["PATH"]}` };
  const { stdout, stderr } = spawnSync("sh", ["-c", command], { env, encoding: "utf8" });
  return (stderr + stdout).split("\n").slice(0, -1);
}

test.each([
  ["ovnha-keep.service", "keep"],
  ["ovnha-metrics.service", "metrics"],
  ["ovnha-continuous-backup.service", "backup"],
])("%s logs an old or missing Node.js once, and starts when it is back", (unit, command) => {
  expect(journalOf(unit, ["v20.20.2", "", "v24.1.0", "v26.15.0"])).toEqual([
    expect.stringContaining("needs Node.js 26.15"),
    `started ${command} with v26.15.0`,
  ]);
});

test.each(["v26.3.0", "v30.0.0", "v100.0.0"])("with Node.js %s, the keeper starts at once", (version) => {
  expect(journalOf("ovnha-keep.service", [version])).toEqual([`started keep with ${version}`]);
});

test.skipIf(process.platform !== "linux")("the single executable needs no Node.js", () => {
  expect(journalOf("ovnha-keep.service", [""], "/bin/echo")).toEqual(["keep"]);
});
