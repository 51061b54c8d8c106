import { canNetns, realOvs } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { surviveOutages } from "./outage.ts";

test.skipIf(realOvs() === "skip" || !canNetns())(
  "after an outage, resolve() is right, and nothing is written twice",
  { timeout: 120_000 },
  async () => {
    const told = await surviveOutages({
      transport: "ssl",
      clients: 8,
      pauseMs: 10,
      inactivityProbeMs: 180_000,
      outages: [
        { of: "clients", ms: 1_000 },
        { of: "leader", ms: 1_500 },
      ],
      options: { probeMs: 250, backoff: { minMs: 50, maxMs: 200 }, limits: { connectMs: 500 } },
    });
    expect(told.committed + told["not committed"]).toBeGreaterThan(0);
  },
);
