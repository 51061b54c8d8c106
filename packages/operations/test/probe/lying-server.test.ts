import { anyFaults } from "@ovnha/testkit/faults";
import { FAULTY_DATABASE, startFaultyServer } from "@ovnha/testkit/faulty-server";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareContent } from "../../src/execute/probe/edge/content.ts";
import { probeWrite } from "../../src/execute/probe/edge/write.ts";

test("probes of a server that lies end with a result, never with an exception", async () => {
  const options = { database: FAULTY_DATABASE, timeoutMs: 50 };
  const property = fc.property(anyFaults, async (faults) => {
    await using server = await startFaultyServer(faults);
    const { remote } = server;
    const results = await Promise.all([probeWrite(remote, options), compareContent([remote], options)]);
    expect(results).toMatchObject([{ remote }, { type: "unknown" }]);
  });
  await fc.assert(property, { numRuns: 30 });
});
