/** `convert` on three real members. A refusal changes nothing. */
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { realOvs, runCommand } from "@ovnha/testkit";
import { expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { startSite } from "../undelete/site.ts";

type Schema = { version: string; cksum?: string; tables: Record<string, { columns: Record<string, unknown> }> };

/** Gives each member a schema file of its own, and returns the schema. */
function ownSchemas(site: OvnSite): string {
  const file = JSON.parse(readFileSync(site.path, "utf8"));
  for (const { name, nb } of file.members) {
    copyFileSync(nb.schema, site.at(name, "nb.ovsschema"));
    nb.schema = site.at(name, "nb.ovsschema");
  }
  writeFileSync(site.path, JSON.stringify(file));
  return readFileSync(site.at("m1", "nb.ovsschema"), "utf8");
}

test.skipIf(realOvs() === "skip")("convert refuses all that can do harm, and then converts", async () => {
  const site = await startSite(3);
  const original = ownSchemas(site);
  const old = (JSON.parse(original) as Schema).version;
  const install = (version: string, edit?: (tables: Schema["tables"]) => unknown, names = site.names): void => {
    const { cksum: _, ...schema } = JSON.parse(original) as Schema;
    edit?.(schema.tables);
    for (const name of names) writeFileSync(site.at(name, "nb.ovsschema"), JSON.stringify({ ...schema, version }));
  };
  const served = async (name: string): Promise<string> => {
    const words = ["get-schema-version", `unix:${site.at(name, "nb.sock")}`, "OVN_Northbound"];
    return (await runCommand("ovsdb-client", words)).trim();
  };
  const unchanged = async (flags: string[], expected: RegExp): Promise<void> => {
    const { code, out, err } = await site.ovnha("convert", ...flags);
    expect(`${code} ${out} ${err}`.replace(/\s+/g, " ")).toMatch(expected);
    expect([await served("m1"), readdirSync(site.at("m1", "backups"))]).toEqual([old, []]);
  };
  await site.nbctl("set", "Logical_Switch", "first", "other_config:a=b", "--", "create", "DNS", "records:a=b");

  await unchanged(["--yes"], /^0 Nothing to convert/);
  install("1.0.0");
  await unchanged(["--yes"], /^1 .*NOT_NEWER/);
  install("99.0.0");
  install("99.0.0", (tables) => delete tables["BFD"]?.columns["options"], ["m3"]);
  await unchanged(["--yes"], /^1 .*SCHEMAS_DIFFER/);
  install("99.0.0", (tables) => {
    delete tables["Logical_Switch"]?.columns["other_config"];
    delete tables["Logical_Switch"]?.columns["dns_records"];
    delete tables["DNS"];
  });
  await unchanged(["--yes"], /^1 .*DATA_LOST.* in DNS, Logical_Switch.other_config remedy/);
  const refused = (await site.judge("doctor")).notices.find(({ code }) => code === "schema-mismatch");
  expect(refused).toMatchObject({ command: "", remedy: expect.stringContaining("Logical_Switch.other_config") });
  install("99.0.0", (tables) => delete tables["Logical_Switch"]?.columns["dns_records"]);
  await unchanged(["--dry-run"], /^0 .* to 99.0.0 Empty .* removed: Logical_Switch.dns_records/);
  await unchanged([], /^1 .*Add --yes/);

  const { notices } = await site.judge("doctor");
  expect(notices.find(({ code }) => code === "schema-mismatch")?.command).toMatch(/^ovnha convert --site/);
  const { code, out, err } = await site.ovnha("convert", "--yes", "--json");
  expect(code, out + err).toBe(0);
  expect(await Promise.all(site.names.map(served))).toEqual(["99.0.0", "99.0.0", "99.0.0"]);
  expect(await site.nbctl("get", "Logical_Switch", "first", "other_config:a")).toContain("b");
  const [backup] = JSON.parse(out).result.backups;
  expect((await runCommand("ovsdb-tool", ["db-version", backup])).trim()).toBe(old);

  install("99.1.0");
  await site.stop("m3 sb");
  expect(await site.ovnha("convert", "--yes")).toMatchObject({ code: 1, out: expect.stringContaining("NOT_HEALTHY") });
  expect(await served("m1")).toBe("99.0.0");
});
