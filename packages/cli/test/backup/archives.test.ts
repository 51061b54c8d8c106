/** Every command gives the same answer for a folder of backups and for its archives, and names what it passes over. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { chooseBackups, listBackups, takeBackup, verifyBackup, verifyBackups } from "@ovnha/backup";
import { readSite } from "@ovnha/cluster";
import { createCluster, createStandalone } from "@ovnha/dbfile";
import { temporaryFolder } from "@ovnha/testkit";
import { writeMember } from "@ovnha/testkit/member-files";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { run } from "../support/terminal.ts";

const NAMES = { nb: "OVN_Northbound", sb: "OVN_Southbound" } as const;
const PACK = {
  tar: "tar -cf ../packed .",
  "tar.gz": "tar -czf ../packed .",
  zip: "zip -qr - . >../packed",
} as const;
type Form = keyof typeof PACK;
const FORMS = Object.keys(PACK) as Form[];

const schemaOf = (name: string) => ({ name, version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } });
const shell = (command: string, cwd: string): unknown => execFileSync("sh", ["-c", command], { cwd });

/** A site of one stopped member, and two sets of its backups. */
async function makeSite(): Promise<{ site: string; home: string; sets: string[][]; backups: string }> {
  const [home, backups] = [temporaryFolder(), temporaryFolder()];
  const server = (key: string): object => ({
    address: `unix:${home}/${key}.raft`,
    remote: `unix:${home}/${key}.sock`,
    ...Object.fromEntries(["control", "socket", "file", "log"].map((what) => [what, `${home}/${key}.${what}`])),
    stop: [["true"]],
    start: [["true"]],
  });
  const members = [{ name: "a", nb: server("nb"), sb: server("sb") }];
  const site = join(home, "site.yaml");
  const layout = { northd: false, clients: [] };
  writeFileSync(site, JSON.stringify({ profile: "upstream", members, layout, backups }), { mode: 0o600 });
  const databases = Object.entries(NAMES).map(([key, database]) => ({ key, database, file: `${home}/${key}.file` }));
  for (const { key, database, file } of databases)
    await createCluster({ path: file, schema: schemaOf(database), localAddress: `unix:${home}/${key}.raft` });
  const sets: string[][] = [];
  for (const gzip of [false, true]) {
    const taken = await takeBackup({ databases, into: backups, gzip, site: await readSite(site) });
    sets.push(taken.backups.map(({ path }) => basename(path)));
  }
  return { site, home, sets, backups };
}

function packed(folder: string, form: Form): string {
  const into = join(temporaryFolder(), "in");
  shell(`cp -a . ${into} && cd ${into} && ${PACK[form]}`, folder);
  return join(dirname(into), "packed");
}

/** What a command says, without what differs from run to run. An entry has a `packing`, and the size of its archive if it is unreadable. */
async function answer(place: string, args: readonly string[]): Promise<{ code: number; text: string }> {
  const { code, out, err } = await run(...args.map((arg) => arg.replace("PLACE", place)), "--json");
  const isSteady = (key: string): boolean => !/Ms$|^packing$|^sizeBytes$/.test(key);
  const json = out === "" ? {} : JSON.parse(out, (key, value) => (isSteady(key) ? value : undefined));
  const { sources, blockers, warnings } = json.plan ?? {};
  const shown = JSON.stringify(json.plan === undefined ? json : { sources, blockers, warnings }, undefined, 1);
  return { code, text: `${shown}\n${err}`.replaceAll(place, "PLACE").replace(/modified .* UTC/g, "") };
}

let own: Awaited<ReturnType<typeof makeSite>>;
let other: typeof own;
beforeAll(async () => {
  [own, other] = [await makeSite(), await makeSite()];
});

function copyOfBackups(from = own): string {
  const folder = temporaryFolder();
  cpSync(from.backups, folder, { recursive: true });
  return folder;
}

const older = (index: number): string => own.sets[0]?.[index] ?? "";
const newest = (index: number): string => own.sets[1]?.[index] ?? "";
/** The databases have no rows. */
const RESTORE = ["restore", "PLACE", "--dry-run", "--accept", "source-smaller"];
const restore = (): string[] => [...RESTORE, "--site", own.site];

/** Runs each command on a folder and on its archives, and returns the answers, which must be equal. */
async function alike(folder: string, forms = FORMS) {
  const archives = forms.map((form) => packed(folder, form));
  const commands = {
    list: ["backup", "list", "PLACE"],
    restore: restore(),
    inspect: ["file", "inspect", "PLACE"],
    rank: ["file", "rank", "PLACE"],
    // These two leave marks in a folder, so they come last.
    rehearse: ["backup", "rehearse", "PLACE"],
    verify: ["backup", "verify", "PLACE"],
  };
  const all = async (place: string) => {
    const answers: Record<string, { code: number; text: string }> = {};
    for (const [name, args] of Object.entries(commands)) answers[name] = await answer(place, args);
    return answers as Record<keyof typeof commands, { code: number; text: string }>;
  };
  const wanted = await all(folder);
  for (const archive of archives) expect(await all(archive)).toEqual(wanted);
  return wanted;
}

describe("a folder and its archives", { timeout: 120_000 }, () => {
  test("with whole sets, and a packed file of a member beside them", async () => {
    const folder = copyOfBackups();
    shell(`tar -czf ${folder}/by-hand nb.file`, own.home);
    const { restore, verify } = await alike(folder);
    expect(restore).toMatchObject({ code: 0, text: expect.stringContaining(newest(1)) });
    expect(restore.text).not.toContain("SOURCE_CLUSTER");
    expect(verify).toMatchObject({ code: 0, text: expect.stringContaining("PLACE/by-hand/nb.file") });
  });

  test("of another cluster, however deep they lie", async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, "var"));
    cpSync(packed(other.backups, "tar.gz"), join(folder, "var/nightly"));
    const { restore } = await alike(folder);
    expect(restore).toMatchObject({ code: 1, text: expect.stringMatching(/"SOURCE_CLUSTER",\s+"text": .*nb\.raft/) });
  });

  test.for<[string, Form, (path: string) => unknown]>([
    ["is cut off", "tar.gz", (path) => truncateSync(path, 100)],
    ["is missing", "zip", (path) => rmSync(path)],
    ["has no manifest, as after kill -9", "tar", (path) => rmSync(`${path}.manifest.json`)],
    [
      "was found damaged",
      "tar.gz",
      (path) => {
        writeFileSync(path, readFileSync(path).fill(1, 50, 60));
        return verifyBackup(path, { record: true });
      },
    ],
  ])("whose newest Southbound %s", async ([what, form, harm]) => {
    const folder = copyOfBackups();
    await harm(join(folder, newest(1)));
    const { restore, rehearse, verify } = await alike(folder, [form]);
    expect([restore.code, rehearse.code, verify.code]).toEqual([1, 1, what.includes("kill") ? 0 : 1]);
    expect(restore.text).toContain("--accept source-damaged");
    for (const { text } of [restore, rehearse]) {
      expect(text).toContain(`PLACE/${newest(0)}: the OVN_Southbound backup`);
      expect(text).toContain(newest(1));
      for (const index of [0, 1]) expect(text).toContain(`"path": "PLACE/${older(index)}"`);
    }
  });

  test("with the files of members in subfolders", async () => {
    const folder = temporaryFolder();
    for (const member of [0, 1] as const)
      cpSync(writeMember(temporaryFolder(), member, 5 + member).path, join(folder, `node${member}/nb.db`));
    shell("touch -t 202001010000 node0/nb.db", folder);
    const { rank, restore } = await alike(folder, ["tar.gz"]);
    expect([rank.code, restore.code]).toEqual([0, 64]);
    expect(rank.text).toMatch(/"best": {\s+"path": "PLACE\/node1\/nb.db"/);
  });
});

test.for(FORMS)("the site file in a %s is used only if no other user could write it", async (form) => {
  const folder = copyOfBackups();
  const refusal = { code: 64, text: expect.stringMatching(/written by other users.*runs commands/s) };
  const args = RESTORE;
  const archive = packed(folder, form);
  expect(await answer(archive, args)).toEqual({ ...(await answer(folder, args)), code: 0 });
  chmodSync(archive, 0o646);
  expect(await answer(archive, args)).toEqual(refusal);
  chmodSync(join(folder, `${newest(0)}.site.yaml`), 0o646);
  for (const place of [folder, packed(folder, form)]) expect(await answer(place, args)).toEqual(refusal);
});

test("a site file is refused if another user could write an archive between it and the disk", async () => {
  const folder = temporaryFolder();
  cpSync(packed(own.backups, "tar"), join(folder, "inner"));
  chmodSync(join(folder, "inner"), 0o646);
  const refusal = { code: 64, text: expect.stringMatching(/is in an archive that.*written by other users/s) };
  for (const place of [folder, packed(folder, "tar")]) expect(await answer(place, RESTORE)).toEqual(refusal);
});

test("of archives that were appended to one file, the newest set is chosen", async () => {
  const all = join(temporaryFolder(), "all.tar");
  for (const set of own.sets) shell(`tar -cf - ${set.map((name) => `${name}*`).join(" ")} >>${all}`, own.backups);
  expect((await chooseBackups([all])).paths).toEqual([0, 1].map((index) => join(all, newest(index))));
});

test("a source of unknown origin gets a warning, and backups in two folders are not mixed", async () => {
  const folder = temporaryFolder();
  await createStandalone({ path: join(folder, "nb.db"), schema: schemaOf(NAMES.nb) });
  const { text } = await answer(folder, restore());
  expect(text).toMatch(/"warnings":[\s\S]*"SOURCE_CLUSTER",\s+"text": .*PLACE\/nb\.db/);
  for (const [name, { backups }] of Object.entries({ own, other }))
    cpSync(backups, join(folder, name), { recursive: true });
  await expect(chooseBackups([folder])).rejects.toMatchObject({
    code: "ARGUMENT",
    message: expect.stringMatching(/ 2 .*\/(own|other)\b/),
  });
});

test("an archive that is cut off is named, and nothing is removed from one", async () => {
  const archive = packed(own.backups, "tar");
  const refused = await run("backup", "rotate", archive, "--keep", "last=1", "--yes", "--json");
  expect(JSON.parse(refused.out).error).toEqual({ code: "ARGUMENT", message: expect.stringContaining(archive) });
  const rotated = await run("backup", "rotate", "--site", own.site, "--keep", "last=9", "--json");
  expect(JSON.parse(rotated.out)).toMatchObject({ remove: [], keep: { length: 2 } });
  truncateSync(archive, readFileSync(archive).lastIndexOf("ustar") - 200);
  for (const command of ["list", "verify", "rehearse"])
    expect(await answer(archive, ["backup", command, "PLACE"])).toEqual({
      code: 1,
      text: expect.stringContaining("archive is truncated"),
    });
});

test("a mark that cannot be written is a warning, and leaves no draft", async () => {
  const folder = copyOfBackups();
  mkdirSync(join(folder, `${newest(0)}.verified.json`));
  const { code, out } = await run("backup", "verify", join(folder, newest(0)));
  expect([code, out]).toEqual([0, expect.stringMatching(/^intact.*cannot save/ms)]);
  expect(readdirSync(folder).filter((name) => name.startsWith("."))).toEqual([]);
});

test("take warns of a mark that cannot be written", async () => {
  const into = temporaryFolder();
  const block = (message: unknown): void => {
    const { path } = message as { path: string };
    if (/^OVN.*\.db$/.test(basename(path))) mkdirSync(`${path}.verified.json`, { recursive: true });
  };
  // The name of a backup is not known before its check reports progress.
  subscribe("ovnha:progress", block);
  onTestFinished(() => void unsubscribe("ovnha:progress", block));
  const args = ["backup", "take", "--site", own.site, "--file", join(own.home, "nb.file"), "--into", into];
  expect(await run(...args)).toMatchObject({ code: 0, err: expect.stringMatching(/cannot\s+save/) });
  expect(JSON.parse((await run(...args, "--json")).out).warnings.join()).toContain("cannot save");
});

test("many large entries are verified, also from the copy of the archive", async () => {
  const into = temporaryFolder();
  const file = join(temporaryFolder(), "db");
  const tables = { [`T${randomBytes(40_000).toString("hex")}`]: { columns: { n: { type: "integer" } } } };
  await createStandalone({ path: file, schema: { name: "Lab", version: "1.0.0", tables }, rows: [] });
  for (let count = 0; count < 8; count++) await takeBackup({ databases: [{ database: "Lab", file }], into });
  for (const form of ["tar.gz", "zip"] as const) {
    const { backups } = await listBackups(packed(into, form));
    const verdicts: boolean[] = [];
    for await (const { ok, manifest } of verifyBackups(backups.map(({ path }) => path)))
      verdicts.push(ok && manifest !== undefined);
    expect(verdicts).toEqual(Array(8).fill(true));
  }
});

test("recover names the backups that it passes over", async () => {
  const { site, home, sets, backups } = await makeSite();
  const [north = "", south = ""] = (sets[1] ?? []).map((name) => join(backups, name));
  truncateSync(north, 100);
  writeFileSync(south, readFileSync(south).fill(1, 50, 60));
  for (const key of Object.keys(NAMES)) rmSync(join(home, `${key}.file`));
  const { out } = await run("recover", "--site", site, "--dry-run", "--json");
  for (const path of [north, south]) expect(JSON.parse(out).plan.losses.join()).toContain(`(${path}`);
}, 60_000);
