/** The keeper uploads backups that would otherwise wait for the nightly job. */
import { takeBackup } from "@ovnha/backup";
import { Ledger, readUploadLags } from "@ovnha/backup/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { writeMember } from "@ovnha/testkit/member-files";
import { realS3, startS3Server } from "@ovnha/testkit/s3";
import { expect, onTestFinished, test, vi } from "vitest";
import { PendingUploads } from "../../src/keeper/edge/uploads.ts";

test.skipIf(realS3() === "skip")("an emergency backup reaches the bucket, but not while it is new", async () => {
  await using s3 = await startS3Server();
  const [member, backups] = [temporaryFolder(), temporaryFolder()];
  onTestFinished(() => {
    vi.unstubAllEnvs();
    for (const folder of [member, backups]) removeFolder(folder);
  });
  for (const [name, value] of Object.entries(s3.env)) vi.stubEnv(name, value);
  const site = { backups, offsite: `s3://${s3.bucket}/site` };
  const beforeMs = Date.now();
  await takeBackup({ databases: [{ database: "Lab", file: writeMember(member, 0, 10).path }], into: backups });

  await new PendingUploads(undefined).upload(site, beforeMs + 10_000);
  expect(await s3.curl(s3.bucket)).not.toContain("<Key>");
  await new PendingUploads(undefined).upload(site, Date.now() + 60_000);
  expect(await s3.curl(s3.bucket)).toMatch(/<Key>site\/Lab-[^<]*manifest/);
  expect(await readUploadLags(backups, site.offsite)).toMatchObject([{ lagMs: 0, hasUploaded: true }]);

  // Version 0.4.0 left this record after an upload.
  await new Ledger(backups, site.offsite).writeStatus({});
  await new PendingUploads(undefined).upload(site);
  expect(await readUploadLags(backups, site.offsite)).toMatchObject([{ readBack: { ok: true } }]);

  await takeBackup({ databases: [{ database: "Lab", file: writeMember(member, 1, 11).path }], into: backups });
  const uploads = new PendingUploads(undefined);
  await uploads.upload(site, beforeMs);
  uploads.request();
  await uploads.upload(site, beforeMs);
  expect(await readUploadLags(backups, site.offsite)).toMatchObject([{ lagMs: 0 }]);
});
