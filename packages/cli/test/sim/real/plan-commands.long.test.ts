/** The commands that `ovnha sim plan --status` prints do on real servers what their steps say, and lose nothing. */
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { writesOn } from "@ovnha/testkit/loopback/content";
import { describe, expect, it } from "vitest";
import { type Ran, runWith } from "../../support/terminal.ts";

const type = (lab: Loopback, ...args: readonly string[]): Promise<Ran> =>
  runWith({ environment: { ...lab.environment, OVNHA_SITE: lab.path }, answer: () => true, variationsMax: 2 }, ...args);

const plan = (lab: Loopback, ...args: readonly string[]): Promise<Ran> =>
  type(lab, "sim", "plan", ...args, "--down", "1s", "--seeds", "1", "--status");

const commandsIn = (text: string): string[] =>
  [...text.matchAll(/^ +\d+\. ovnha (.*)$/gm)].map(([, line = ""]) => line);

const isHealthy = async (lab: Loopback): Promise<boolean> => (await type(lab, "status")).code === 0;

async function follow(lab: Loopback, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const { code, out, err } = await type(lab, ...command.split(" "));
    expect(code, `$ ovnha ${command}\n${out}${err}`).toBe(0);
  }
}

async function expectAllWrites(lab: Loopback): Promise<void> {
  await lab.writeToAll("nb");
  for (const server of lab.servers("nb"))
    expect(await writesOn(server)).toEqual(expect.arrayContaining(lab.acknowledged.nb));
}

async function idOf(lab: Loopback, member: string, key: "nb" | "sb"): Promise<string | undefined> {
  return /^Server ID: (\w{4})/m.exec(await lab.server(member, key).status())?.[1];
}

describe.skipIf(realOvs() === "skip")("the commands of a plan", () => {
  it.concurrent("restart every member, the leader last", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await lab.write();
    await waitFor(() => isHealthy(lab), { what: "a healthy cluster" });
    const before = lab.servers("nb").map((server) => server.pid());
    const { out } = await plan(lab);
    const commands = commandsIn(out);
    expect(commands.toSorted()).toEqual(["restart m1", "restart m2", "restart m3"]);
    expect(commands.at(-1)).toBe(`restart ${/; leader (m\d);/.exec(out)?.[1]}`);
    await follow(lab, commands);
    for (const server of lab.servers("nb")) expect(before).not.toContain(server.pid());
    await expectAllWrites(lab);
  });

  it.concurrent("give a new id to the database that was planned for, and leave no ghost", async () => {
    await using lab = await startLoopback();
    await lab.write();
    await waitFor(() => isHealthy(lab), { what: "a healthy cluster" });
    const [nb, sb] = [await idOf(lab, "m3", "nb"), await idOf(lab, "m3", "sb")];
    const commands = commandsIn((await plan(lab, "m3", "--wipe", "--kick")).out);
    expect(commands).toEqual(["replace m3 --db nb --accept still-alive"]);
    await follow(lab, [`${commands[0]} --work ${lab.folder}/work`]);
    expect(await idOf(lab, "m3", "nb")).not.toBe(nb);
    expect(await idOf(lab, "m3", "sb")).toBe(sb);
    expect(await (await lab.leader()).status()).not.toContain(`(${nb} at`);
    await expectAllWrites(lab);
  });

  it.concurrent("are withheld while a Southbound member is down, though Northbound is healthy", async () => {
    await using lab = await startLoopback();
    await waitFor(() => isHealthy(lab), { what: "a healthy cluster" });
    await lab.server("m3", "sb").kill();
    await waitFor(async () => !(await isHealthy(lab)), { what: "the diagnosis to notice" });
    const { code, out } = await plan(lab);
    expect([code, commandsIn(out)]).toEqual([1, []]);
    expect(out).toMatch(/^Do not restart any member now/);
  });

  it.concurrent("kick a silent id, after a warning that its server must be gone for good", async () => {
    await using lab = await startLoopback({ members: 4, databases: ["nb"] });
    const id = await idOf(lab, "m4", "nb");
    await lab.server("m4").kill();
    const out = await waitFor(
      async () => {
        const planned = await plan(lab);
        return planned.out.includes(`ovnha kick nb ${id}`) ? planned.out : undefined;
      },
      { what: "a plan with a kick", pauseMs: () => 2000 },
    );
    expect(out).toMatch(/only if .* permanently gone(.*\n){1,4} +1\. ovnha kick/);
    expect(await plan(lab, "m4")).toMatchObject({ code: 64, err: expect.stringContaining("m4 is not a member") });
    const [kick = ""] = commandsIn(out);
    // The command refuses until the member has been silent for long enough.
    const isReady = async (): Promise<boolean> => (await type(lab, ...kick.split(" "), "--dry-run")).code === 0;
    await waitFor(isReady, { what: "the kick to be allowed", pauseMs: () => 1000 });
    await follow(lab, [kick]);
    expect(await (await lab.leader()).status()).not.toContain(`(${id} at`);
    await lab.write();
  });
});
