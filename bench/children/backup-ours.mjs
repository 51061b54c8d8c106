// An online backup of one database with @ovnha/ovsdb/backup, as a program of its own: `DATABASE REMOTES FOLDER`.
import { takeBackup } from "@ovnha/ovsdb/backup";

const [database, remote, into] = process.argv.slice(2);
const { backups } = await takeBackup({ databases: [{ database, remote }], into });
console.log(JSON.stringify(backups.map(({ path }) => path)));
