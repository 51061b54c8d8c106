import { expect, test } from "vitest";
import { STORIES } from "./stories.ts";
import { run } from "./support.ts";

test.each(Object.entries(STORIES))("%s prints what it promises", async (name, story) => {
  expect(await run(name)).toEqual({ status: 0, out: expect.stringMatching(story), err: "" });
});

test.each(Object.keys(STORIES))("%s refuses a wrong argument with exit code 64, and prints its usage", async (name) => {
  const usage = expect.stringMatching(new RegExp(`--nonsense[^]*npm run example:${name}`));
  expect(await run(name, ["--nonsense"])).toEqual({ status: 64, out: "", err: usage });
});

test("the sandbox ends when its example is killed", async () => {
  // The sandbox shares the example's standard error, so `run` returns only when both have ended.
  expect(await run("follow-leader", [], /: leader /, "SIGKILL")).toMatchObject({ status: "SIGKILL", err: "" });
});
