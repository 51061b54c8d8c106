/** What `protect` checks before it copies the single executable to a host. */
import { execFileSync } from "node:child_process";
import { machine } from "node:os";
import { expect, test } from "vitest";
import { binaryObstacle } from "../../src/protect/binary.ts";
import { readShipped } from "../../src/protect/edge/programs.ts";
import { readHostState, SURVEY_SCRIPT } from "../../src/protect/host-scripts.ts";

const LIBRARIES = ["libstdc++.so.6", "libatomic.so.1", "libother.so.2"];
const SURVEY = `architecture x86_64\nglibc 2.28\n${LIBRARIES.map((name) => `library ${name}\n`).join("")}free 25000 4096\nmount rw,errors=remount-ro\n`;

test.each([
  ["2.28", "2.100", undefined],
  ["x86_64", "aarch64", "the host is aarch64"],
  ["2.28", "2.9", "the host has 2.9"],
  ["glibc 2.28", "", "no glibc"],
  ["library libstdc++.so.6", "", "libstdc++6"],
  ["library libatomic.so.1", "", "libatomic1"],
  ["library libother.so.2", "", "libother.so.2"],
  ["rw", "rw,noexec", "noexec"],
  ["25000", "24000", "Free up space"],
])("a host with %j replaced by %j has the obstacle %j", (usual, own, expected) => {
  const { system } = readHostState(SURVEY.replace(usual, own));
  const libraries = [...LIBRARIES, "ld-linux-x86-64.so.2"];
  expect(binaryObstacle({ architecture: "x86_64", libraries, bytes: 100e6 }, system!)).toEqual(
    expected && expect.stringContaining(expected),
  );
});

const binaryAt = async (program: string) => (await readShipped({ program, units: {} }, undefined)).binary;

test.skipIf(process.platform !== "linux")("an executable names its libraries, and the survey finds them", async () => {
  const binary = await binaryAt("/bin/sh");
  expect(binary).toMatchObject({ architecture: machine(), libraries: expect.arrayContaining(["libc.so.6"]) });
  const survey = SURVEY_SCRIPT.replace("/run/systemd/system", ".");
  const { system } = readHostState(execFileSync("sh", ["-c", survey, "sh", "/dev/null"], { encoding: "utf8" }));
  expect(system?.libraries).toEqual(expect.arrayContaining([...binary!.libraries]));
});

test("a script is not an executable", async () => {
  expect(await binaryAt(import.meta.filename)).toBeUndefined();
});
