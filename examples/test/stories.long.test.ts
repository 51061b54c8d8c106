import { expect, test } from "vitest";
import { run, STORIES } from "./support.ts";

test.each(Object.entries(STORIES))("%s prints what it promises", async (name, story) => {
  expect(await run(name)).toEqual({ status: 0, out: expect.stringMatching(story), err: "" });
});
