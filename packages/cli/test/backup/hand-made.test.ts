/** The commands on backups as people have them: packed, changed by a terminal, without a manifest. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { takeBackup } from "@ovnha/backup";
import { createCluster } from "@ovnha/dbfile";
import { temporaryFolder } from "@ovnha/testkit";
import { namesIn, writeLab } from "@ovnha/testkit/lab-database";
import { writeMember } from "@ovnha/testkit/member-files";
import { beforeAll, expect, test } from "vitest";
import { parsed, run } from "../support/terminal.ts";

const KUBE_OVN = "ovnnb_db.122608101766.backup";
const XZ = Buffer.from("\xfd7zXZ\0\0\x04", "latin1");
const lab = join(temporaryFolder(), "lab.db");
beforeAll(() => writeLab(lab));

function folderWith(files: Readonly<Record<string, Uint8Array | string>>): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

const take = async (into: string): Promise<string> =>
  (await takeBackup({ databases: [{ database: "Lab", file: lab }], into, gzip: true })).backups[0]?.path ?? "";
const verdicts = (out: string): string[] => out.match(/^\S.*?(?= {2}\/)/gm) ?? [];

test("DAMAGED means damaged, and only a backup that was read is good", async () => {
  const good = readFileSync(lab);
  for (const [content, verdict, code, text] of [
    [gzipSync(good), "intact", 0, "16 rows"],
    [good.toString().replaceAll("\n", "\r\n"), "CANNOT OPEN", 3, "tr -d '\\r' < "],
    [XZ, "CANNOT OPEN", 3, "xz -dc < "],
    ["", "NOT A DATABASE", 1, "is empty"],
    [gzipSync(good).subarray(0, 300), "DAMAGED", 1, "cannot be unpacked"],
  ] as const) {
    const folder = folderWith({ backup: content });
    const ran = await run("backup", "verify", join(folder, "backup"));
    expect([verdicts(ran.out), ran.code, namesIn(folder)]).toEqual([[verdict], code, ["backup"]]);
    expect(ran.out).toContain(text);
    const inspected = await run("file", "inspect", join(folder, "backup"));
    expect(inspected.code).toBe(code);
    if (code !== 0) expect((await run("backup", "rehearse", join(folder, "backup"))).code).toBe(code);
  }
});

test("FOLDER/* checks each of our backups once, and file inspect reads a compressed one", async () => {
  const folder = temporaryFolder();
  const path = await take(folder);
  writeFileSync(`${path}.site.yaml`, "members: []\n");
  expect((await run("backup", "verify", path)).code).toBe(0);
  const all = namesIn(folder).map((name) => join(folder, name));
  expect(all).toHaveLength(4);
  const { code, out } = await run("backup", "verify", ...all);
  expect([code, verdicts(out)]).toEqual([0, ["intact"]]);
  expect(parsed((await run("file", "inspect", ...all, "--json")).out)).toMatchObject({
    files: [{ path, name: "Lab", packing: ["gzip"] }],
  });
});

test("hand-made backups are listed, verified and rehearsed, and restore never chooses among them", async () => {
  const copy = readFileSync(writeMember(temporaryFolder(), 0, 5).path);
  const folder = folderWith({ [KUBE_OVN]: copy, older: gzipSync(copy), notes: "text" });
  const listed = await run("backup", "list", folder);
  expect(listed).toMatchObject({ code: 0, out: expect.stringMatching(/no backup manifest.*Lab .*ovnnb_db/s) });
  expect(listed.out).not.toMatch(/notes|No backups found/);
  const verified = await run("backup", "verify", folder);
  expect([verified.code, verdicts(verified.out)]).toEqual([0, ["intact", "intact"]]);
  const site = join(folderWith({ site: `backups: ${folder}\nmembers: [{ name: a }]\n` }), "site");
  const rehearsed = await run("backup", "rehearse", "--site", site, "--json");
  expect(parsed(rehearsed.out)).toMatchObject({ ok: true, rehearsals: [{ report: { database: "Lab" } }] });
  const restored = await run("restore", folder, "--yes");
  expect(restored).toMatchObject({ code: 64, err: expect.stringContaining(join(folder, KUBE_OVN)) });
});

test("beside our backups, rotation keeps hand-made ones, and one that is not opened is named", async () => {
  const ourName = "Lab-20200101T000000.000Z.db";
  const folder = folderWith({ [KUBE_OVN]: readFileSync(lab), [ourName]: readFileSync(lab), "logs.xz": XZ });
  const first = await take(folder);
  await take(folder);
  const verified = await run("backup", "verify", folder);
  expect(verified).toMatchObject({ code: 0, err: expect.stringMatching(/logs\.xz .* xz\b/) });
  expect(verdicts(verified.out)).toHaveLength(4);
  expect((await run("backup", "rotate", folder, "--keep", "last=1", "--yes")).code).toBe(0);
  expect(namesIn(folder)).toEqual(expect.arrayContaining([KUBE_OVN, ourName, "logs.xz"]));
  expect(namesIn(folder).map((name) => join(folder, name))).not.toContain(first);
});

test("an archive with the files of members is ranked for each database, and each file is a backup", async () => {
  const folder = temporaryFolder();
  for (const member of [0, 1] as const) {
    mkdirSync(join(folder, `node${member}`));
    copyFileSync(writeMember(temporaryFolder(), member, 5 + member).path, join(folder, `node${member}/nb.db`));
  }
  const schema = { name: "Other", version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } };
  await createCluster({ path: join(folder, "node0/sb.db"), schema, localAddress: "tcp:127.0.0.1:6644" });
  execFileSync("tar", ["-czf", "all", "node0", "node1"], { cwd: folder });
  const archive = join(folder, "all");
  expect(parsed((await run("file", "rank", archive, "--json")).out)).toMatchObject({
    rankings: [{ database: "Lab", best: { path: `${archive}/node1/nb.db` } }, { database: "Other" }],
  });
  const verified = await run("backup", "verify", archive);
  expect([verified.code, verdicts(verified.out)]).toEqual([0, ["intact", "intact", "intact"]]);
  const rehearsed = await run("backup", "rehearse", `${archive}/node1/nb.db`, "--json");
  expect(parsed(rehearsed.out)).toMatchObject({ ok: true });
  expect(await run("restore", archive)).toMatchObject({ code: 64, err: expect.stringContaining("ovnha file rank") });
});
