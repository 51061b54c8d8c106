import { expect, test } from "vitest";
import { run, STORIES } from "./support.ts";

test.each(Object.entries(STORIES))("%s prints what it promises", async (name, story) => {
  expect(await run(name)).toEqual({ status: 0, out: expect.stringMatching(story), err: "" });
});

test("the sandbox ends when its example is killed", async () => {
  // The sandbox shares the example's standard error, so `run` returns only when both have ended.
  expect(await run("follow-leader", [], /leads/, "SIGKILL")).toMatchObject({ status: "SIGKILL", err: "" });
});
