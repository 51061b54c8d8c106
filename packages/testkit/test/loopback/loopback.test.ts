/** The faults have their effects on loopback servers. */
import { existsSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { serverRow, waitFor } from "../../src/index.ts";
import { fault, startLoopback } from "../../src/loopback.ts";

describe.concurrent("loopback servers", { timeout: 180_000 }, () => {
  test("a frozen one is restarted, and nothing is left behind", async () => {
    const all = await startLoopback({ databases: ["nb"] });
    const server = all.server("m2");
    await fault(all, "hung", "m2");
    await server.service("restart");
    await all.writeToAll();
    await all[Symbol.asyncDispose]();
    const hasEnded = async (): Promise<boolean> =>
      (await serverRow(server.remote, server.database).catch(() => "ended")) === "ended";
    await waitFor(hasEnded, { what: "m2 to end" });
    expect(existsSync(all.folder)).toBe(false);
  });
});
