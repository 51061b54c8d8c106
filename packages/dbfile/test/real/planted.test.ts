/** What ovsdb-tool check-cluster exits with for the planted files is what we say that it does. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ovsHas, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { openRecording } from "@ovnha/testkit/recording";
import { checkCluster } from "../../src/index.ts";
import { toolCheck } from "../support/oracle.ts";
import { type Drawn, HEALTHY, PLANTED, record, writeDrawn } from "../support/planted.ts";

describe("ovsdb-tool check-cluster", () => {
  const recorded = openRecording(new URL("../fixtures/planted-verdicts.json", import.meta.url));
  let folder: string;
  beforeAll(() => {
    folder = temporaryFolder();
  });
  afterAll(() => removeFolder(folder));

  test("takes the healthy files", async () => {
    const paths = writeDrawn(folder, HEALTHY);
    expect(await recorded("healthy files", () => toolCheck(paths))).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(await checkCluster(paths)).toMatchObject({ ovsdbToolExit: 0, findings: [] });
  });

  test.each(PLANTED)("$name", async ({ name, files, codes }) => {
    const paths = writeDrawn(folder, files);
    let why = "the recorded exit status";
    const theirs = await recorded(name, async () => {
      const { code, stderr } = await toolCheck(paths);
      why = stderr;
      return code;
    });
    const { ovsdbToolExit } = await checkCluster(paths);
    // Before 2.15 it does not look for a server's own id.
    if (codes.includes("NEVER_A_MEMBER") && !ovsHas("2.15.0")) return expect(theirs).toBe(0);
    expect(ovsdbToolExit, why).toBe(theirs);
  });

  test("takes numbers that a double cannot hold, which we refuse", async () => {
    const [first, ...others] = HEALTHY as readonly [Drawn, ...Drawn[]];
    const spoil = (bytes: Buffer): Buffer =>
      Buffer.concat([bytes, record("CLUSTER", '{"term":1,"index":8,"election_timer":9007199254740993}')]);
    const paths = writeDrawn(folder, [{ ...first, spoil }, ...others]);
    expect(await recorded("a number beyond a double", async () => (await toolCheck(paths)).code)).toBe(0);
    expect((await checkCluster(paths)).findings.map(({ code }) => code)).toEqual(["BAD_RECORD"]);
  });
});
