/** What no declaration shows: the exit code in each kind of situation, and the routes of the HTTP servers, as in 07ecdb8. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runOvnha } from "../../packages/cli/src/program.ts";
import { type Described, sandbox } from "../../packages/cli/test/support/sandbox.ts";
import { fakeTerminal, run } from "../../packages/cli/test/support/terminal.ts";
import { waitFor } from "../../packages/testkit/src/index.ts";
import { copyOfStored, emptyFolder } from "./folders.ts";

let cluster: Described;
beforeAll(async () => {
  cluster = await sandbox();
  await waitFor(async () => (await run("status", "--site", cluster.site)).code === 0, { what: "a healthy sandbox" });
});
afterAll(() => cluster[Symbol.asyncDispose]());

test.each([
  [0, "--version"],
  [0, "status --site HEALTHY"],
  [0, "gate --site HEALTHY"],
  [0, "metrics --nb SILENT"],
  [3, "gate --nb SILENT"],
  [3, "status --nb SILENT"],
  [3, "doctor --nb SILENT"],
  [64, "no-such-command"],
  [64, "status --no-such-flag"],
  [64, "status --site MISSING"],
  [64, "recover --undo --site HEALTHY"],
  [125, "gate --no-such-flag -- true"],
])("exit code %i: ovnha %s", async (code, line) => {
  const folder = emptyFolder();
  const values: Readonly<Record<string, string>> = {
    HEALTHY: cluster.site,
    SILENT: `unix:${folder}/nb.sock`,
    MISSING: `${folder}/site.yaml`,
  };
  const ran = await run(...line.split(" ").map((word) => values[word] ?? word));
  expect(ran.code, ran.out + ran.err).toBe(code);
});

test("exit code 1: a backup is damaged", async () => {
  const path = join(copyOfStored("07ecdb8"), "backups/OVN_Northbound-20261226T080331.947Z.db");
  appendFileSync(path, "x");
  expect((await run("backup", "verify", path)).code).toBe(1);
});

test.each([
  ["metrics", { "/metrics": /^ovn_cluster_health\{/m, "/healthz": /^ok$/m, "/readyz": /^ok$/m }],
  ["status", { "/": /<html/ }],
])("the routes of ovnha %s --listen", async (command, routes) => {
  const terminal = fakeTerminal();
  const serving = runOvnha([command, "--site", cluster.site, "--listen", "127.0.0.1:0"], terminal);
  onTestFinished(async () => {
    terminal.abort();
    await serving;
  });
  const origin = (): string | undefined => /http:\/\/127\.0\.0\.1:\d+/.exec(terminal.errors())?.[0];
  await waitFor(() => origin() !== undefined, { what: "the address of the server" });
  for (const [path, content] of Object.entries(routes)) {
    const reply = await fetch(origin() + path);
    expect({ path, status: reply.status, text: await reply.text() }).toEqual({
      path,
      status: 200,
      text: expect.stringMatching(content),
    });
  }
});
