/** Real servers log what strangers send. That changes no answer of ovnha, and a real warning can be accepted. */
import { appendFileSync } from "node:fs";
import { realOvs } from "@ovnha/testkit";
import { type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { textOf } from "@ovnha/testkit/processes";
import { describe, expect, it } from "vitest";
import { type Ran, runWith } from "../../support/terminal.ts";
import { knock } from "./busy-neighbours.ts";

const ovnha = (lab: Loopback, ...args: readonly string[]): Promise<Ran> =>
  runWith({ environment: { ...lab.environment } }, ...args, "--site", lab.path);
const OPEN = ["gate", "m2", "--no-reboot", "--wait", "--limit", "30s"];

describe.skipIf(realOvs() === "skip")("the logs of real servers", () => {
  it.each([
    { tls: false, logged: /^\S+\|00002\|raft\|ERR\|I\/O error: db: write failed/m },
    { tls: true, logged: /SSL_accept: .*error/ },
  ])("raise no alarm after plain bytes and failed handshakes; TLS: $tls", async ({ tls, logged }) => {
    await using lab = await startLoopback({ databases: ["nb"], tls });
    await knock(lab);
    await knock(lab);
    for (const { log } of lab.servers("nb")) expect(textOf(log)).toMatch(logged);
    expect(await ovnha(lab, ...OPEN)).toMatchObject({ code: 0 });
    const doctor = await ovnha(lab, "doctor");
    expect(doctor.out).not.toContain("write-errors");
    expect([doctor.code, doctor.out.includes("info tls-error")], doctor.out).toEqual([0, true]);
    const recover = await ovnha(lab, "recover", "--dry-run");
    expect([recover.code, recover.out]).toEqual([0, expect.stringContaining("Nothing to recover")]);
  });

  it("shut the gate for a warning until it is accepted, and only for the member that it names", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    expect(await ovnha(lab, ...OPEN)).toMatchObject({ code: 0 });
    // A server cannot be made to pause on demand, so the test writes these lines.
    const pause = (agoMs: number): string =>
      `${new Date(Date.now() - agoMs).toISOString()}|timeval|WARN|Unreasonably long 9000ms poll interval\n`;
    appendFileSync(lab.server("m2").log, pause(1_000) + pause(0));
    const shut = await ovnha(lab, "gate", "m2", "--no-reboot");
    expect([shut.code, shut.out]).toEqual([1, expect.stringContaining("add:\n  --accept slow-poll\n")]);
    const opened = await ovnha(lab, ...OPEN, "--accept", "slow-poll");
    expect([opened.code, opened.out]).toEqual([0, expect.stringContaining("accepted: slow-poll (m2)")]);
    const other = await ovnha(lab, "gate", "m3", "--no-reboot", "--accept", "slow-poll");
    expect([other.code, other.out]).toEqual([1, expect.stringContaining("--accept does not apply")]);
    const misspelt = await ovnha(lab, "restart", "m2", "--accept", "slow-pol");
    expect([misspelt.code, misspelt.err]).toEqual([64, expect.stringMatching(/Did\s+you\s+mean\s+slow-poll/)]);
    const before = lab.server("m2").pid();
    const restarted = await ovnha(lab, "restart", "m2", "--yes", "--accept", "slow-poll");
    expect(restarted.code, restarted.out + restarted.err).toBe(0);
    expect(lab.server("m2").pid()).not.toBe(before);
  });
});
