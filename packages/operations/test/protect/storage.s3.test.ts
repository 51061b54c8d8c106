/** What `protect` says about directories in RAM, the key file and the bucket. */
import { chmodSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { realS3, startS3Server } from "@ovnha/testkit/s3";
import { afterAll, expect, test } from "vitest";
import { checkDisks, checkOffsite } from "../../src/protect/edge/storage.ts";
import { readHostState } from "../../src/protect/host-scripts.ts";
import { offsiteLines } from "../../src/protect/offsite.ts";
import type { ProtectionFacts } from "../../src/protect/plan.ts";

const TMPFS_MAGIC = 0x01021994;
const hasTmpfs = process.platform === "linux" && statfsSync("/dev/shm").type === TMPFS_MAGIC;
const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

function factsOf(line: string, keeperUnit?: string): ProtectionFacts {
  const site = { ...parseSite(`members: [{ name: m1, address: 192.0.2.1 }]\n${line}\n`, "site"), path: "/site.yaml" };
  const own: Record<string, string> = keeperUnit === undefined ? {} : { "ovnha-keep.service": keeperUnit };
  const hosts = [{ ...readHostState(""), name: "here", isHere: true, own }];
  return { site, hosts, decisionFile: join(folder, "ovnha/site/keeper.json") };
}

test.skipIf(!hasTmpfs)("a directory in RAM blocks only a new installation that has not accepted it", async () => {
  const line = "backups: /dev/shm/backups";
  const texts = [expect.stringContaining("/dev/shm/backups is in RAM")];
  expect(await checkDisks(factsOf(line), false)).toEqual({ blockers: texts });
  expect(await checkDisks(factsOf(line), true)).toEqual({ warnings: texts });
  expect(await checkDisks(factsOf(line, "[Unit]"), false)).toEqual({ warnings: texts });
  const stateInRam = { ...factsOf(`backups: ${folder}`), decisionFile: "/dev/shm/ovnha/site/keeper.json" };
  expect(await checkDisks(stateInRam, false)).toEqual({ blockers: [expect.stringContaining("saved state")] });
});

test.skipIf(realS3() === "skip")("a new off-site copy must work, and no answer contains a key", async () => {
  await using s3 = await startS3Server();
  const path = join(folder, "offsite.env");
  const write = (changes: Readonly<Record<string, string>>): void => {
    const lines = Object.entries({ ...s3.env, ...changes }).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(path, lines.join(""));
  };
  const check = async (bucket: string = s3.bucket, unit?: string): ReturnType<typeof checkOffsite> => {
    const result = await checkOffsite(factsOf(`offsite: s3://${bucket}/site`, unit), undefined, path);
    for (const key of [s3.env.AWS_ACCESS_KEY_ID, s3.env.AWS_SECRET_ACCESS_KEY])
      expect(JSON.stringify(result)).not.toContain(key);
    return result;
  };
  expect((await check()).blockers).toEqual([expect.stringContaining(`${path} does not exist`)]);
  write({});
  chmodSync(path, 0o640);
  expect((await check()).blockers).toEqual([expect.stringContaining("chmod 600")]);
  chmodSync(path, 0o600);
  expect(Object.keys(await check())).toEqual(["offsite"]);
  write({ HTTPS_PROXY: "http://127.0.0.1:1" });
  const unitLines = async (): Promise<string> => offsiteLines((await check()).offsite ?? expect.unreachable());
  expect(await unitLines()).toMatch(/^EnvironmentFile=.*\nUnsetEnvironment=HTTPS_PROXY$/m);
  writeFileSync(path, `\uFEFF${readFileSync(path, "utf8")}`, "utf16le");
  expect(await unitLines()).toMatch(/\nEnvironment=OVNHA_S3_KEY_FILE=.*\n$/);
  expect((await check("absent")).blockers).toEqual([expect.stringMatching(/NoSuchBucket/)]);

  write({ AWS_SECRET_ACCESS_KEY: `${s3.env.AWS_SECRET_ACCESS_KEY}-wrong` });
  const { offsite, blockers } = await check();
  expect(blockers).toEqual([expect.stringContaining("AWS_SECRET_ACCESS_KEY")]);
  const earlierUnit = offsite && offsiteLines(offsite).replace(/^Environment=.*\n/m, "");
  expect(await check(s3.bucket, earlierUnit)).toEqual({ offsite, warnings: blockers });
});
