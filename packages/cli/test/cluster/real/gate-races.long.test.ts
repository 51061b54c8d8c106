/** The gate between processes that race, are killed, or meet a sick member. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, ovnha, ovnhaProgram, startLoopback } from "@ovnha/testkit/loopback";
import { passGate } from "@ovnha/operations";
import { track } from "@ovnha/cluster";
import { describe, expect, test } from "vitest";

/** Runs a script inside the gate, in a process of its own. */
async function guarded(lab: Loopback, member: string, script: string): Promise<unknown> {
  const args = ["gate", member, "--wait", "--no-reboot", "--site", lab.path, "--", "sh", "-c", script];
  return runCommand(process.execPath, [await ovnhaProgram(), ...args], 400_000);
}

function service(lab: Loopback, member: string, verb: string): string {
  return (lab.server(member).entry()[verb] as string[][])
    .flat()
    .map((word) => `'${word}'`)
    .join(" ");
}

describe.skipIf(realOvs() === "skip")("the gate", { timeout: 500_000 }, () => {
  test("lets five processes that start at once take their members down one after another", async () => {
    await using lab = await startLoopback({ members: 5, databases: ["nb"] });
    const log = join(lab.folder, "order");
    const script = (name: string): string =>
      `echo down >> '${log}'; ${service(lab, name, "restart")}; echo up >> '${log}'`;
    await Promise.all(lab.members.map((name) => guarded(lab, name, script(name))));
    expect(readFileSync(log, "utf8")).toBe("down\nup\n".repeat(5));
    await lab.writeToAll();
  });

  test("stays held if its process dies with the member, and recover names the way past it", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await expect(guarded(lab, "m2", `${service(lab, "m2", "stop")}; kill -9 $PPID`)).rejects.toThrow();
    const refused = await ovnha(lab, ["recover", "--yes"]);
    expect(refused).toMatchObject({ code: 1, output: expect.stringContaining("ovnha gate --release") });
    expect(await ovnha(lab, ["gate", "--release", "--yes"])).toMatchObject({ code: 0 });
    expect(await ovnha(lab, ["recover", "--yes"])).toMatchObject({ code: 0 });
    await lab.writeToAll();
  });

  test("is shut while another member keeps crashing", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const crash = async (): Promise<boolean> => {
      await lab.server("m3").kill();
      await lab.server("m3").join();
      const { reasons } = await passGate(lab.site, { member: "m2", keepsMemory: true });
      return reasons.some(({ code, text }) => code === "CRASHING" && text.startsWith("m3"));
    };
    await waitFor(crash, { what: "the gate to see the crashes", deadlineMs: 200_000 });
  });

  test("waits for a frozen member only once", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await fault(lab, "hung", "m3");
    let samples = 0;
    const { isOpen } = await passGate(lab.site, {
      track: async (history, observation) => {
        samples++;
        return track(history, observation);
      },
    });
    expect({ isOpen, samples }).toEqual({ isOpen: false, samples: 1 });
  });
});
