// Copies backups to or from a bucket, as a program of its own: `upload|download periodic|continuous ADDRESS DIRECTORY`.
import { downloadBucket, openBucket, uploadBackups } from "@ovnha/backup";
import { StreamUploader } from "@ovnha/backup/internal";

const [direction, kind, address, backups] = process.argv.slice(2);
const bucket = openBucket(address);
const onProblem = (error) => {
  throw error;
};
if (direction === "download") await downloadBucket(bucket, { into: backups });
else if (kind === "periodic") await uploadBackups(bucket, { from: backups });
else await new StreamUploader({ bucket, backups, database: "OVN_Southbound", expired: () => [], onProblem }).step();
