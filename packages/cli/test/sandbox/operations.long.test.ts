/** The commands that change a cluster work on a sandbox, with or without Open vSwitch. */
import { dirname, join } from "node:path";
import { unixctl } from "@ovnha/cluster";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { addSwitch, type Described, sandbox, switchesOf } from "../support/sandbox.ts";
import { run } from "../support/terminal.ts";

async function succeeds({ site }: Described, ...args: readonly string[]): Promise<string> {
  const { code, out, err } = await run(...args, "--site", site);
  expect(code, `${out}${err}`).toBe(0);
  return out;
}

async function act({ control }: Described, verb: string, ...members: readonly string[]): Promise<void> {
  for (const member of members) await unixctl(control, { timeoutMs: 60_000 }).call(verb, [member]);
}

test("restart restarts every member", async () => {
  await using box = await sandbox();
  await addSwitch(box.remote, "red");
  const { result } = JSON.parse(await succeeds(box, "restart", "--yes", "--json"));
  expect(result.outcome).toBe("done");
  expect(await switchesOf(box.remote)).toEqual(["red"]);
});

test("recover removes the old id of a wiped member", async () => {
  await using box = await sandbox();
  await act(box, "wipe", "member2");
  await act(box, "start", "member2");
  await succeeds(box, "recover", "--yes");
  expect((await run("status", "--site", box.site)).out).toContain("3 of 3 members up");
});

test("restore refuses a cluster that works, and brings back one that is lost", async () => {
  const folder = temporaryFolder();
  await using box = await sandbox("--listen", ...["a", "b", "c"].map((name) => `punix:${join(folder, name)}`));
  const restore = ["restore", join(dirname(box.site), "backups"), "--work", join(folder, "work"), "--yes"];
  await addSwitch(box.remote, "red");
  await succeeds(box, "backup", "take");
  await addSwitch(box.remote, "too late");
  expect(await run(...restore, "--site", box.site)).toMatchObject({ code: 1 });
  await act(box, "wipe", "member0", "member1", "member2");
  await succeeds(box, ...restore);
  expect(await switchesOf(box.remote)).toEqual(["red"]);
});
