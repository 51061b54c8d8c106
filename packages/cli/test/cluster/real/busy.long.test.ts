import { realOvs } from "@ovnha/testkit";
import { describe, expect, it } from "vitest";
import { runBusy } from "./busy.ts";

/** With this timer, a busy machine does not make the servers unhealthy. */
const SHORT = { ms: 2_000, timerMs: 60_000, gateArguments: ["--settle", "2s"] };

describe.skipIf(realOvs() === "skip")("busy clusters", () => {
  it("cause no alarm while they are healthy", async () => {
    expect((await runBusy({ ...SHORT, gateArguments: [...SHORT.gateArguments, "--wait"] })).alarms).toEqual([]);
  });

  it("cause an alarm of every command if a member is dead", async () => {
    const { alarms } = await runBusy({
      ...SHORT,
      ms: 0,
      async fault(lab) {
        const leader = await lab.leader();
        await lab
          .servers("nb")
          .find((server) => server !== leader)
          ?.kill();
      },
    });
    expect(new Set(alarms.map(({ command }) => command))).toEqual(
      new Set(["status", "doctor", "watch", "metrics", "gate"]),
    );
  });
});
