/** A broken interconnection database must not stop the backups of the main databases. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SCHEMAS, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { parsed, run } from "../../support/terminal.ts";

const IC = "OVN_IC_Northbound";
const UNIT = new URL("../../../deploy/ovnha-backup.service", import.meta.url);

test("the scheduled job backs up and rotates Northbound, and reports the interconnection database", async () => {
  await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
  const [folder, backups] = [temporaryFolder(), temporaryFolder()];
  const site = join(folder, "site.json");
  const databases = { [IC]: { remote: `unix:${folder}/stopped.sock` } };
  const members = [{ name: "m1", nb: { remote: server.remote }, sb: false, databases }];
  writeFileSync(site, JSON.stringify({ backups, members }), { mode: 0o600 });
  const ovnha = (line = "") => run(...line.split(" "), "--site", site);

  expect(await ovnha("backup take --db nb ic-nb")).toMatchObject({ code: 3 });
  expect(readdirSync(backups)).toEqual([]);

  const byHand = await ovnha("backup take --json");
  expect(byHand.code).toBe(3);
  expect(parsed(byHand.out)).toMatchObject({
    skipped: [IC],
    backups: [{ verified: true, manifest: { set: { databases: ["OVN_Northbound"] } } }],
  });

  const scheduled = /backup take .*/.exec(readFileSync(UNIT, "utf8"))?.[0];
  expect(await ovnha(scheduled)).toMatchObject({ code: 0, err: expect.stringContaining(`${IC} was not backed up`) });
  expect((await ovnha("backup rotate --keep last=1 --yes")).out).toContain("Deleted 1 backup");

  writeFileSync(
    site,
    JSON.stringify({ backups, members: [{ ...members[0], nb: { remote: `unix:${folder}/nb.sock` } }] }),
  );
  expect(await ovnha(scheduled)).toMatchObject({ code: 3 });
}, 60_000);

test("the age of an interconnection database's backup is monitored, even before the first one", async () => {
  const [folder, backups] = [temporaryFolder(), temporaryFolder()];
  const [schema, site] = [join(folder, "ic.ovsschema"), join(folder, "site.json")];
  const tables = { Transit_Switch: { columns: { name: { type: "string" } } } };
  writeFileSync(schema, JSON.stringify({ name: IC, version: "1.0.0", tables }));
  await using north = await startStandalone({ schemas: [SCHEMAS.northbound] });
  await using interconnection = await startStandalone({ schemas: [schema] });
  const databases = { [IC]: { remote: interconnection.remote } };
  const members = [{ name: "m1", nb: { remote: north.remote }, sb: false, databases }];
  writeFileSync(site, JSON.stringify({ backups, members }), { mode: 0o600 });
  const never = /^ovn_backup_timestamp_seconds\{.*(OVN_IC_Northbound|ic-nb).* 0$/m;

  expect((await run("metrics", "--site", site)).out).toMatch(never);
  await run("backup", "take", "--site", site);
  expect((await run("metrics", "--site", site)).out).not.toMatch(never);
}, 60_000);
