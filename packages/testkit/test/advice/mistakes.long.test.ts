/** Setup mistakes whose advice needs a decision by the operator. `npm run pairs -- --advice setup:` runs all mistakes. */
import { expect, it } from "vitest";
import { MISTAKES } from "../../src/advice/mistakes.ts";
import { runMistake } from "../../src/advice/run-mistake.ts";
import { realOvs } from "../../src/environment.ts";

it.skipIf(realOvs() === "skip").concurrent.each(["join-wrong-protocol", "each-bootstraps"])(
  "the printed advice repairs %s",
  async (name) => {
    const { worse, short, transcript } = await runMistake(MISTAKES[name]!);
    expect([...worse, ...short], transcript).toEqual([]);
  },
);
