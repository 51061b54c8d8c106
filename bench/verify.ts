/** `ovnha backup verify` of 1,000 small backups against 100, in a folder and in a packed archive. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { takeBackup } from "@ovnha/backup";
import { createStandalone } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { OVNHA, timed } from "./support/programs.ts";
import { type Row, verdict } from "./support/table.ts";

const [FEW, MANY] = [100, 1_000];
const RATIO_MAX = 12;
/** Above the size up to which the entries of an archive are kept in memory. */
const PADDING_BYTES = 70_000;

export async function run(): Promise<Row[]> {
  const home = temporaryFolder();
  try {
    const [few, many] = [await backups(home, FEW), await backups(home, MANY)];
    return [compare("a tar.gz", `${few}.tgz`, `${many}.tgz`), compare("a folder", few, many)];
  } finally {
    removeFolder(home);
  }
}

/** Makes a folder of hourly backups that were never verified, and its archive. */
async function backups(home: string, count: number): Promise<string> {
  const [file, folder] = [join(home, `${count}.db`), join(home, String(count))];
  const names = Array.from({ length: PADDING_BYTES / 70 }, () => `c${randomBytes(24).toString("hex")}`);
  const columns = Object.fromEntries(names.map((name) => [name, { type: "integer" }]));
  await createStandalone({ path: file, schema: { name: "Lab", version: "1.0.0", tables: { T: { columns } } } });
  const [first] = (await takeBackup({ databases: [{ database: "Lab", file }], into: home })).backups;
  if (first === undefined) throw new Error("no backup was made");
  const manifest = JSON.parse(readFileSync(first.manifestPath, "utf8"));
  mkdirSync(folder);
  for (let hours = 0; hours < count; hours++) {
    const createdAt = new Date(Date.now() - hours * 3_600_000).toISOString();
    const name = `Lab-${createdAt.replace(/[-:]/g, "")}.db`;
    const own = { ...manifest, createdAt, file: { ...manifest.file, name }, set: { ...manifest.set, id: name } };
    cpSync(first.path, join(folder, name));
    writeFileSync(join(folder, `${name}.manifest.json`), JSON.stringify(own));
  }
  execFileSync("tar", ["-cf", `${folder}.tgz`, "-I", "gzip -1", "-C", folder, "."]);
  return folder;
}

function compare(form: string, few: string, many: string): Row {
  const [fewMs = 0, manyMs = 0] = [few, many].map(
    (path) => timed(process.execPath, [OVNHA, "backup", "verify", path])[0]?.wallMs,
  );
  return {
    promise: `verify ${MANY} backups in ${form}`,
    rival: `${FEW} backups`,
    ours: `${(manyMs / 1000).toFixed(2)} s`,
    theirs: `${(fewMs / 1000).toFixed(2)} s`,
    ratio: (manyMs / fewMs).toFixed(2),
    bar: `≤ ${RATIO_MAX}`,
    verdict: verdict(manyMs <= RATIO_MAX * fewMs),
  };
}
