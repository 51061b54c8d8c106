import { anyFaults } from "@ovnha/testkit/faults";
import type { Fault } from "@ovnha/testkit/faulty-server";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { test } from "vitest";
import { useLyingServer } from "../../support/lying-story.ts";

/** The server answers everything but one `get_schema`. */
const neverConfirmsSchema: Fault[] = [{ about: "get_schema", effect: { kind: "instead", text: "", times: 1 } }];

test("whatever a server sends, every call ends, nothing crashes, and an honest server is used afterwards", async () => {
  const examples: [Fault[], boolean][] = [[neverConfirmsSchema, false]];
  await fc.assert(fc.property(anyFaults, fc.boolean(), useLyingServer), { numRuns: sampleSize(80), examples });
}, 300_000);
