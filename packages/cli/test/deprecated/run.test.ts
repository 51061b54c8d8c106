/** What the old commands print, and their exit codes, where no server is needed. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { run } from "../support/terminal.ts";
import { runOld } from "./support.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

test("the new form is printed once, on standard error", async () => {
  const path = join(folder, "a.ovsschema");
  writeFileSync(path, JSON.stringify({ name: "A", tables: { T: { columns: { n: { type: "integer" } } } } }));
  expect(await runOld(`ovsdb-types --docs ${path}`)).toEqual({
    code: 0,
    out: (await run("types", path, "--docs")).out,
    err: `ovsdb-types is deprecated; use: ovnha types ${path} --docs\n`,
  });
});

test("a refusal names the replacement, and has the old code of wrong usage", async () => {
  expect(await runOld(`ovn-backup verify ${folder} --scratch x --json`)).toEqual({
    code: 2,
    out: "",
    err: expect.stringMatching(/^ovn-backup is deprecated, and nothing was done: --scratch .*TMPDIR.*\n$/),
  });
});

test("a command that only printed starts no pods", async () => {
  const [path, kubectl] = [join(folder, "pods.json"), join(folder, "no-kubectl")];
  const members = [{ name: "m1", pod: { namespace: "n", pod: "p", kubectl } }];
  writeFileSync(path, JSON.stringify({ profile: "kube-ovn", members }), { mode: 0o600 });
  for (const command of ["runbook", "plan recovery nb"])
    expect(await runOld(`ovn-ha ${command} -m ${path}`)).toMatchObject({
      code: 3,
      err: expect.stringContaining("requires helper pods"),
    });
  expect((await runOld(`ovn-ha plan restart -m ${path} --execute --yes`)).err).toContain("deletes the database pods");
});

test.each([
  ["ovn-ha", 3],
  ["ovn-ha status --members", 3],
  ["ovn-ha status --members FOLDER/none.yaml", 3],
  ["ovn-ha --version", 0],
  ["ovn-backup rotate FOLDER", 2],
  ["ovn-backup verify FOLDER", 3],
  ["ovsdb-types", 2],
  ["ovsdb-types FOLDER/none.ovsschema", 1],
  ["ovsdb-types unix:FOLDER/none.sock", 1],
  ["quorum-sim run FOLDER/none.yaml", 2],
  ["quorum-sim run s1", 0],
  ["quorum-sim shrink s1", 6],
  ["quorum-sim what-if --seeds 1", 0],
  ["quorum-sim what-if --seeds 1 --outage 1s", 1],
  ["quorum-sim what-if --seeds 1 --ghosts 1 --wait healthy", 1],
  ["quorum-sim what-if --seeds 1 --wipe", 4],
])("%s ends with %i", async (line, code) => {
  expect((await runOld(line.replace("FOLDER", folder))).code).toBe(code);
});

test("a quorum that is lost for good has its own code in every command", async () => {
  const [path, saved] = [join(folder, "fatal.yaml"), join(folder, "saved.yaml")];
  await run("sim", "plan", "--wipe", "--wait", "10s", "--seeds", "1", "--write", path);
  const strict = join(folder, "strict.json");
  writeFileSync(strict, JSON.stringify({ ...parse(readFileSync(path, "utf8")), expect: { verdict: ["safe"] } }));
  for (const command of [
    `shrink ${path} --towards permanent --attempts 3 --save ${saved}`,
    `replay ${saved}`,
    `run ${strict}`,
    `sweep ${strict} --seeds 1 --workers 1`,
  ])
    expect((await runOld(`quorum-sim ${command}`)).code, command).toBe(4);
});
