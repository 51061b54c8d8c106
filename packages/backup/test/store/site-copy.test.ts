/** The copy of the site file that is stored beside each backup. */
import { mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { namesIn } from "@ovnha/testkit/lab-database";
import { expect, test } from "vitest";
import { listBackups, rotate, takeBackup } from "../../src/index.ts";

test("a backup of a site keeps the site file, and is removed with it", async () => {
  const folder = temporaryFolder();
  const into = join(folder, "backups");
  mkdirSync(into);
  await using server = await fakeMember({ model: "standalone", leader: true }, [false, "", {}]);
  const text = `backups: ${into}\nmembers:\n  - { name: a, databases: { Lab: "${server.remote}" }, nb: false, sb: false }\n`;
  const site = parseSite(text, "site.yaml");
  const take = async (): Promise<string> =>
    (await takeBackup({ site, databases: [{ database: "Lab" }] })).backups[0]?.path ?? "";
  const [first, second] = [await take(), await take()];
  const { backups, debris } = await listBackups(into);
  expect(backups.map(({ sitePath }) => sitePath).sort()).toEqual([`${first}.site.yaml`, `${second}.site.yaml`]);
  expect(debris).toEqual([]);
  expect(readFileSync(`${first}.site.yaml`, "utf8")).toBe(text);
  expect((await readSite(`${first}.site.yaml`)).members).toEqual(site.members);

  const { files } = await rotate({ folder: into, policy: { last: 1, allowUnverified: true }, dryRun: false });
  expect(files).toEqual([first, `${first}.site.yaml`, `${first}.manifest.json`]);
  expect(namesIn(into).every((name) => join(into, name).startsWith(second))).toBe(true);

  // What an interrupted removal leaves is removed a day later; files of the operator stay.
  rmSync(second);
  rmSync(`${second}.manifest.json`);
  writeFileSync(join(into, "ours.site.yaml"), text);
  for (const name of namesIn(into)) utimesSync(join(into, name), 0, 0);
  await rotate({ folder: into, policy: { last: 1 }, dryRun: false });
  expect(namesIn(into)).toEqual(["ours.site.yaml"]);
});

const MEMBER =
  "values: { power: 'http://power.example:80', user: a@b }\nmembers: [{ name: a, address: 192.0.2.1, ssh: root@192.0.2.1 }]\nlayout: { fileMode: '0640' }\n";

/** Backs up with a site file of this text. Returns what is beside the backup. */
async function takeWith(
  text: string,
  mode = 0o600,
): Promise<{ copy: string; all: string; warnings: readonly string[] }> {
  const [into, path] = [temporaryFolder(), join(temporaryFolder(), "site.yaml")];
  writeFileSync(path, text, { mode });
  await using server = await fakeMember({ model: "standalone", leader: true }, [false, "", {}]);
  const databases = [{ database: "Lab", remote: server.remote }];
  const { backups, warnings } = await takeBackup({ site: await readSite(path), databases, into });
  const all = namesIn(into).map((name) => readFileSync(join(into, name), "utf8"));
  return {
    copy: `${backups[0]?.path}.site.yaml`,
    all: all.join(),
    warnings: warnings.filter((one) => !one.startsWith("Lab:")),
  };
}

test.for([
  "keeper: { may: [start], webhook: 'https://ops:SECRET@alerts.example/' }",
  "keeper:\n  may: [start]\n  webhook: https://alerts.example/services/SECRET\n  alertmanager: http://alerts.example/?token=SECRET",
  'keeper:\n  may: [start]\n  "webhook": "https://alerts.example/SEC\\\n    RET"',
  "keeper:\n  <<: { webhook: &url 'https://alerts.example/SECRET' }\n  alertmanager: *url\n  may: [start]",
  "keeper:\n  may: [start] # the password of root is SECRET\n  # webhook: https://alerts.example/SECRET",
])("no secret is beside a backup, and the rest of the site is: %j", async (keeper) => {
  const { copy, all, warnings } = await takeWith(`${MEMBER}${keeper}\n`);
  expect(all).not.toMatch(/SEC|alerts\.example/);
  expect(warnings).toEqual([]);
  const { members, profile } = parseSite(MEMBER, "site.yaml");
  expect(await readSite(copy)).toMatchObject({ members, profile, keeper: { may: ["start"] } });
});

test.for([
  "keeper: { webhook: &url 'https://alerts.example/SECRET' }\nnb: { stop: [[curl, *url]] }",
  "nb: { stop: [[curl, 'https://ops:SECRET@power.example/off']] }",
])("a site file with a secret in a command is not copied, and a warning says so: %j", async (more) => {
  const { all, warnings } = await takeWith(`${MEMBER}${more}\n`);
  expect(all).not.toContain("SECRET");
  expect(warnings).toEqual([expect.stringContaining("--site")]);
});

test("the copy is as private as the site file", async () => {
  expect(statSync((await takeWith(MEMBER, 0o600)).copy).mode & 0o777).toBe(0o600);
  expect(statSync((await takeWith(MEMBER, 0o644)).copy).mode & 0o777).toBe(0o640);
});
