import { expect, test } from "vitest";
import { BackupError } from "../src/error.ts";

test("the message ends with the remedy, and the reason omits it", () => {
  const { message, reason, remedy } = new BackupError("IO", "disk full", { remedy: "free space" });
  expect([message, reason, remedy]).toEqual(["disk full. Free space", "disk full", "free space"]);
});
