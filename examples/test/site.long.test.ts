/** With `--site`, no example stops a server, replaces the cluster, or leaves a row. */
import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { unixctl } from "@ovnha/cluster";
import { expect, test } from "vitest";
import { inSandbox } from "../src/lab.ts";
import { STORIES } from "./stories.ts";
import { run } from "./support.ts";

/** These run until Ctrl-C. */
const UNTIL: Readonly<Record<string, RegExp>> = {
  "follow-leader": /leader member\d/,
  "watch-table": / sw0\n/,
  exporter: /alert rules/,
};

const WITH_SITE = Object.keys(STORIES).filter((name) => name !== "bridge");

test.each(WITH_SITE)("%s leaves the cluster of --site as it was", (name) =>
  inSandbox(tmpdir(), async (lab) => {
    await lab.addSwitches(1);
    const ran = await run(name, ["--site", lab.site.path ?? ""], UNTIL[name]);
    expect(ran).toEqual({ status: name in UNTIL ? 130 : 0, out: expect.stringMatching(/\w/), err: "" });
    for (const { databases } of lab.site.members) {
      // Each server still runs, and has logged only one start.
      await unixctl(databases.nb.controlSocket, { timeoutMs: 30_000 }).call("version");
      expect(readFileSync(databases.nb.logFile, "utf8").match(/\(Open vSwitch\)/g)).toHaveLength(1);
    }
    expect([...(await lab.switches())]).toEqual(["sw0"]);
  }),
);

test.each(["safe-edit", "row-history", "lock-failover"])("%s leaves no switch after Ctrl-C", (name) =>
  inSandbox(tmpdir(), async (lab) => {
    // It prints the name of the switch just before the insert.
    const { err } = await run(name, ["--site", lab.site.path ?? ""], /ovnha-example-/);
    expect([err, ...(await lab.switches())]).toEqual([""]);
  }),
);
