/**
 * The exit codes of cc7bc27 on healthy and degraded sites, which scripts and monitors rely on. To see that a release gives them,
 * set OVNHA_RELEASED to the path of its ovnha.mjs.
 */
import { execFile } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runWith } from "../../../packages/cli/test/support/terminal.ts";
import { realOvs, serverRow, waitFor } from "../../../packages/testkit/src/index.ts";
import { emptyFolder } from "../folders.ts";
import { addSwitch, DATABASES, KEYS, makeCluster, service, signalServers } from "./lab.ts";

const COMMANDS = [
  "status",
  "doctor",
  "gate",
  "recover --dry-run",
  "backup check-dirs m3",
  "backup list",
  "backup verify BACKUPS",
  "backup rehearse",
  "backup take",
];

type Scene = readonly [name: string, codes: string, damage: (folder: string) => unknown];

/** The codes are in the order of the commands. */
const SCENES: readonly Scene[] = [
  ["healthy", "0 0 0 0 0 0 0 0 0", () => {}],
  ["one member is stopped", "1 1 1 0 0 0 0 0 0", (folder) => stop(folder, "m3")],
  ["one member has lost its files", "1 1 1 0 0 0 0 0 0", (folder) => wipe(folder, "m3")],
  ["two members are stopped", "2 2 2 0 0 0 0 0 3", (folder) => stop(folder, "m3", "m2")],
  ["two members have lost their files", "2 2 2 0 0 0 0 0 3", (folder) => wipe(folder, "m3", "m2")],
  ["all members are stopped", "3 3 3 0 0 0 0 0 3", (folder) => stop(folder, "m3", "m2", "m1")],
  ["there is no backup", "0 1 0 0 0 0 64 64 0", (folder) => changeBackups(folder, "", rmSync)],
  ["the backups are damaged", "0 1 0 0 0 1 1 64 0", (folder) => changeBackups(folder, ".db", lengthen)],
];

const lengthen = (path: string): void => appendFileSync(path, "x");

function changeBackups(folder: string, ending: string, change: (path: string) => void): void {
  for (const name of readdirSync(join(folder, "backups")))
    if (name.endsWith(ending)) change(join(folder, "backups", name));
}

/** Returns when the members that are left have elected their leaders, or have given up theirs. */
async function stop(folder: string, ...members: readonly string[]): Promise<void> {
  for (const member of members) for (const key of KEYS) await service(folder, "stop", `${member}/${key}`);
  if (members.length === 1) await addSwitch(folder, "m1", "late", 2);
  if (members.length === 2)
    for (const key of KEYS)
      await waitFor(async () => !(await serverRow(`unix:${folder}/m1/${key}.sock`, DATABASES[key].name))?.connected, {
        what: "the loss of the quorum",
      });
}

async function wipe(folder: string, ...members: readonly string[]): Promise<void> {
  await stop(folder, ...members);
  for (const member of members) for (const key of KEYS) rmSync(join(folder, member, `${key}.db`));
}

async function codeOf(folder: string, line: string): Promise<number> {
  const args = line.split(" ").map((word) => (word === "BACKUPS" ? join(folder, "backups") : word));
  const environment = { XDG_STATE_HOME: join(folder, "state"), OVNHA_SITE: join(folder, "site.yaml") };
  const released = process.env["OVNHA_RELEASED"];
  if (released === undefined) return (await runWith({ environment }, ...args)).code;
  const options = { env: { ...process.env, ...environment } };
  return new Promise((resolve) =>
    execFile(process.execPath, [released, ...args], options, (error) => resolve(Number(error?.code ?? 0))),
  );
}

/** The site has backups, and this machine remembers its clusters. */
async function healthySite(): Promise<string> {
  const folder = emptyFolder();
  onTestFinished(() => signalServers(folder, "SIGKILL"));
  await makeCluster(folder);
  await addSwitch(folder, "m1", "early", 1);
  const [path, backups] = [join(folder, "site.yaml"), join(folder, "backups")];
  mkdirSync(backups);
  // The default identity file belongs to this machine.
  const identity = join(folder, "identity.json");
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), backups, identity }));
  expect(await codeOf(folder, "backup take")).toBe(0);
  await waitFor(async () => (await codeOf(folder, "status")) === 0, { what: "a healthy site" });
  return folder;
}

test.skipIf(realOvs() === "skip").each(SCENES)("%s: %s", { timeout: 300_000 }, async (_, codes, damage) => {
  const folder = await healthySite();
  await damage(folder);
  const found = [];
  for (const line of COMMANDS) found.push(`${line}: ${await codeOf(folder, line)}`);
  expect(found).toEqual(codes.split(" ").map((code, index) => `${COMMANDS[index]}: ${code}`));
});
