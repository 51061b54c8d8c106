/** A sample of `npm run lab:mixed`: each fault once. */
import { randomInt } from "node:crypto";
import { ovsVersion } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { runRounds } from "./rounds.ts";

const seed = Number(process.env["OVNHA_SEED"] ?? randomInt(2 ** 31));

test.skipIf(ovsVersion() === undefined).concurrent.each([1, 2])(
  `a cluster of three with %i of ours loses no acknowledged write, and ovsdb-tool accepts its files (OVNHA_SEED=${seed})`,
  async (own) => {
    const result = await runRounds({ own, rounds: 6, seed });
    expect(result).toMatchObject({ lost: [[], [], []], isEqual: true });
  },
  200_000,
);
