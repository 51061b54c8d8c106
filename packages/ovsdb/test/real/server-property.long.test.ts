import { test } from "vitest";
import { checkRandomDatabases } from "./random-databases.ts";

test("every replica of 30 random databases is what the server holds, whichever monitor it follows", () =>
  checkRandomDatabases({ numRuns: 30 }));
