/** The causes of failed connections to real servers are recognized live, and in ovnha's own pasted errors. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesTls, openDatabase } from "@ovnha/client";
import { realOvs, runCommand, SCHEMAS, startProcess, temporaryFolder, waitFor } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { expect, onTestFinished, test } from "vitest";
import { assess, observe, siteOfRemotes } from "../../src/index.ts";
import { adviceIn } from "../paste/samples.ts";

test.skipIf(realOvs() === "skip").for([
  ["expired", /A certificate has expired/],
  ["stranger", /does not trust/],
  ["wrongHost", /does not contain the name/],
  ["server", /not have the database|Correct the addresses/],
] as const)("a Southbound server with the certificate %s", async ([name, advice]) => {
  const folder = temporaryFolder();
  const pki = await makePki(folder);
  const [file, log] = [join(folder, "sb.db"), join(folder, "log")];
  await runCommand("ovsdb-tool", ["create", file, SCHEMAS.southbound]);
  const keys = [`--private-key=${pki[name].key}`, `--certificate=${pki[name].cert}`, `--ca-cert=${pki.client.ca}`];
  const server = startProcess(
    "ovsdb-server",
    [file, "--remote=pssl:0:127.0.0.1", `--unixctl=${folder}/ctl`, ...keys],
    log,
  );
  onTestFinished(() => void server.kill());
  const port = (): string | undefined => /listening on port (\d+)/.exec(readFileSync(log, "utf8"))?.[1];
  await waitFor(() => port() !== undefined, { what: "the listener", deadlineMs: 30_000 });
  const [remote, tls] = [`ssl:127.0.0.1:${port()}`, filesTls(pki.client)];

  const { databases } = assess(await observe(siteOfRemotes(remote, undefined), { tls }));
  expect(databases[0]?.findings.map(({ remedy }) => remedy.text).join()).toMatch(advice);

  const error = await openDatabase("OVN_Northbound", { remote, tls, limits: { openMs: 1_500 } }).then(String, String);
  expect(adviceIn(error)).toMatch(advice);
  expect(adviceIn(error.replace(/(.{60,78}) /g, "$1\n    ")), "wrapped").toMatch(advice);
});
