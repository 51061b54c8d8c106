import { test } from "vitest";
import { checkRandomDatabases } from "./random-databases.ts";

// With this seed, the second database has a map of at most one pair, whose changes are sent whole.
test("every replica of 2 random databases is what the server holds, whichever monitor it follows", () =>
  checkRandomDatabases({ numRuns: 2, seed: 1 }));
