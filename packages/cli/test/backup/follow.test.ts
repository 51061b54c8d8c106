/** `ovnha backup take --follow`: its flags, its events and its exit code. */
import { existsSync } from "node:fs";
import { SCHEMAS, startCluster, temporaryFolder, waitFor } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal, run } from "../support/terminal.ts";

test("it prints one JSON line for each event, outlasts an outage, and exits with 0 when it is stopped", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
  const terminal = fakeTerminal();
  const flags = ["--follow", "--nb", cluster.remote, "--into", temporaryFolder(), "--keep-size", "10M", "--json"];
  const code = runOvnha(["backup", "take", ...flags], terminal);
  const events = () =>
    terminal
      .text()
      .match(/.+/g)
      ?.map((line) => JSON.parse(line)) ?? [];
  const event = (wanted: string) => waitFor(() => events().find(({ type }) => type === wanted), { what: wanted });
  try {
    const started = await event("file");
    expect(started).toMatchObject({ database: "OVN_Northbound", reason: "start", clusterId: await cluster.cid() });
    expect(existsSync(started.path)).toBe(true);
    await cluster.member(0).kill();
    expect(await event("problem")).toMatchObject({ error: { code: "NO_SOURCE" } });
  } finally {
    terminal.abort();
  }
  expect(await code).toBe(0);
});

test.each(["--follow --gzip", "--follow --into -", "--follow --file a.db", "--keep-size 1G"])(
  "%s is a usage error",
  async (flags) => {
    expect(await run("backup", "take", ...flags.split(" "))).toMatchObject({
      code: 64,
      err: expect.stringContaining("--follow"),
    });
  },
);
