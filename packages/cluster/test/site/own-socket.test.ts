/** A user who may open a socket needs no sudo for it, although the site file allows sudo. */
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { parseRemotes } from "@ovnha/client/core";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { dialerOf } from "../../src/reach/edge/dialer.ts";
import { parseSite } from "../../src/site/parse.ts";

test("a socket of this machine is opened directly where sudo refuses", async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "sudo"), "#!/bin/sh\necho 'sudo: a password is required' >&2; exit 1\n", { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  const user = vi.spyOn(process as { getuid(): number }, "getuid").mockReturnValue(1000);
  const path = join(folder, "nb.sock");
  await using server = createServer((socket) => socket.end());
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => {
    user.mockRestore();
    vi.unstubAllEnvs();
  });
  const members = [{ name: "a", nb: `unix:${path}` }];
  const dial = dialerOf(parseSite(JSON.stringify({ profile: "upstream", sudo: true, members }), "site.yaml"));
  const [endpoint] = parseRemotes(`unix:${path}`).endpoints;
  if (dial === undefined || endpoint === undefined) throw new Error("the site has no way through sudo");
  const outcome = await new Promise((resolve) => {
    dial(endpoint, { opened: () => resolve("opened"), closed: resolve, bytes() {}, message() {} });
  });
  expect(outcome).toBe("opened");
});
