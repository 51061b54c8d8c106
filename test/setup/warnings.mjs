// Runs before each test file. A test fails if ovnha's own code causes a warning about an argument or an option.
import { afterAll, afterEach, expect } from "vitest";

const found = [];

function onWarning({ code, stack }) {
  if (code !== "OVNHA_UNKNOWN_OPTION" && code !== "OVNHA_INVALID_ARGUMENT") return;
  const caller = stack.split("\n").find((line) => /^\s+at .*\//.test(line) && !/\/src\/arguments\/|node:/.test(line));
  if (/\/packages\/(?!testkit)\w+\/src\//.test(caller)) found.push(stack);
}

process.on("warning", onWarning);
afterEach(() => expect(found.splice(0), "list the options, or wrap them in forwarded()").toEqual([]));
afterAll(() => void process.off("warning", onWarning));
