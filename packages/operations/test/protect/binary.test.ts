/** What `protect` checks before it copies the single executable to a host. */
import { readFileSync } from "node:fs";
import { machine } from "node:os";
import { expect, test } from "vitest";
import { binaryObstacle, parseBinary } from "../../src/protect/binary.ts";
import { readHostState } from "../../src/protect/host-scripts.ts";

const SURVEY = "architecture x86_64\nglibc 2.28\nc++ libstdc++.so.6\nfree 25000 4096\nmount rw,errors=remount-ro\n";

test.each([
  ["2.28", "2.100", undefined],
  ["x86_64", "aarch64", "the host is aarch64"],
  ["2.28", "2.9", "the host has 2.9"],
  ["glibc 2.28", "", "no glibc"],
  ["c++ libstdc++.so.6", "", "libstdc++"],
  ["rw", "rw,noexec", "noexec"],
  ["25000", "24000", "Free up space"],
])("a host with %j replaced by %j has the obstacle %j", (usual, own, expected) => {
  const { system } = readHostState(SURVEY.replace(usual, own));
  expect(binaryObstacle({ architecture: "x86_64", bytes: 100e6 }, system!)).toEqual(
    expected && expect.stringContaining(expected),
  );
});

test.skipIf(process.platform !== "linux")("an executable is told from a script", () => {
  expect(parseBinary(readFileSync("/bin/sh"), 7)).toEqual({ architecture: machine(), bytes: 7 });
  expect(parseBinary(Buffer.from("#!/usr/bin/env node\n"), 7)).toBeUndefined();
});
