/** The ways to restore from the off-site copy that docs/operate/backup.md documents, with a real S3 server. */
import { realOvs } from "@ovnha/testkit";
import { realS3, type S3Server, startS3Server } from "@ovnha/testkit/s3";
import { afterAll, beforeAll, beforeEach, describe } from "vitest";
import { BOTH, BOTH_EARLY, type Group, NORTHBOUND_EARLY } from "./form.ts";
import { describeGroup } from "./run-forms.ts";

/** The backup host is lost too, so only the bucket has the data. */
const LOSE_HOST = "rm -rf backups/* .local";
const CURL = `curl --fail --silent --show-error --header "x-amz-content-sha256: UNSIGNED-PAYLOAD" \
  --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"`;

const BUCKET: Group = {
  name: "an off-site copy",
  hasContinuousBackup: true,
  inputs: `
    ovnha backup take
    basename backups/OVN_Northbound-*.db >name
    cp "$M1/state/ovnnb_db.db" copy.db
    ${CURL} --upload-file copy.db "$AWS_ENDPOINT_URL/ovn/copies/ovnnb_db.db"
  `,
  forms: [
    {
      name: "the site's address",
      command: `${LOSE_HOST}; ovnha restore s3://ovn/site --yes`,
      databases: BOTH,
    },
    {
      name: "the address of one backup",
      command: `${LOSE_HOST}; ovnha restore "s3://ovn/site/$(cat name)" --yes`,
    },
    {
      name: "the continuous backup",
      command: `${LOSE_HOST}; ovnha restore s3://ovn/site/continuous --yes`,
      databases: BOTH,
    },
    {
      name: "--at, over the running clusters",
      command: "ovnha restore s3://ovn/site --at $(date -u -d @$EARLY +%FT%TZ) --accept still-alive --yes",
      databases: BOTH,
      members: "running",
      rows: BOTH_EARLY,
    },
    {
      name: "a member's file that was copied with cp, and uploaded by backup take --file",
      command: `
        ${LOSE_HOST}
        ovnha backup take --file copy.db
        name=$(basename backups/*.db)
        ${LOSE_HOST}
        ovnha restore "s3://ovn/site/$name" --yes
      `,
    },
    {
      name: "a member's file that another client has uploaded and downloaded",
      command: `
        ${LOSE_HOST}
        ${CURL} --output downloaded.db "$AWS_ENDPOINT_URL/ovn/copies/ovnnb_db.db"
        ovnha restore downloaded.db --yes
      `,
    },
    {
      name: "--at without a source",
      command: `${LOSE_HOST}; ovnha restore --at $(date -u -d @$EARLY +%FT%TZ) --yes`,
      rows: NORTHBOUND_EARLY,
    },
    { name: "no source", command: `${LOSE_HOST}; ovnha restore --yes`, databases: BOTH },
  ],
};

describe.skipIf(realOvs() === "skip" || realS3() === "skip")("restore from", () => {
  let s3: S3Server;
  beforeAll(async () => {
    s3 = await startS3Server();
  });
  afterAll(() => s3?.[Symbol.asyncDispose]());

  // A restore uploads a backup of the new cluster, which must not become the source of the next form.
  let inputs: readonly string[] | undefined;
  beforeEach(async () => {
    const keys = (await s3.curl(s3.bucket)).match(/(?<=<Key>)[^<]+/g) ?? [];
    inputs ??= keys;
    for (const key of keys) if (!inputs.includes(key)) await s3.curl(`${s3.bucket}/${key}`, "--request", "DELETE");
  });

  describeGroup(BUCKET, () => ({ address: `s3://${s3.bucket}/site`, variables: s3.env }));
});
