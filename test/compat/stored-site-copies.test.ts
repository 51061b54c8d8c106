/** Up to 0.6.0, a site file could be pasted from a mail or a wiki, and its copies were stored as it was written. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { addressesIn } from "../../packages/backup/src/catalogue/store.ts";
import { readSite } from "../../packages/cluster/src/index.ts";
import { SiteSource } from "../../packages/cluster/src/reach/edge/site-source.ts";
import { readOperation } from "../../packages/operations/src/plan/edge/work-folder.ts";
import { FIXTURES } from "./baseline.ts";
import { copyOfStored, emptyFolder } from "./folders.ts";

const COPY = "OVN_Northbound-20270108T123046.485Z.db.gz.site.yaml";
const PLAIN = readFileSync(join(FIXTURES, "87d4015/stored/backups", COPY), "utf8");

function saved(name: string, text: string, folder: string = emptyFolder()): string {
  const path = join(folder, name);
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

describe.each([
  ["a no-break space", PLAIN.replace("name: ovn1", "name:\u00A0ovn1")],
  ["a zero-width space", PLAIN.replace("name: ovn1", "name: \u200Bovn1")],
  ["typographic quotes", PLAIN.replace("name: ovn1", "name: “ovn1”")],
  ["a code fence", `\`\`\`yaml\n${PLAIN}\`\`\`\n`],
  ["mail quoting", PLAIN.replace(/^(?=.)/gm, "> ")],
])("a site file with %s", (_, pasted) => {
  test("opens beside a backup, also in an archive", async () => {
    const { members } = await readSite(saved(COPY, PLAIN));
    const folder = emptyFolder();
    expect((await readSite(saved(COPY, pasted, folder))).members).toEqual(members);
    const archive = saved("backups.tar", "");
    execFileSync("tar", ["-cf", archive, "-C", folder, COPY]);
    expect((await readSite(join(archive, COPY))).members).toEqual(members);
  });

  test("tells the catalogue which site a backup is from", () => {
    const addresses = addressesIn(PLAIN, "OVN_Northbound");
    expect(addresses).toHaveLength(3);
    expect(addressesIn(pasted, "OVN_Northbound")).toEqual(addresses);
  });

  test("opens in a plan", async () => {
    const work = join(copyOfStored("0abdb71"), "work");
    const stored = JSON.parse(readFileSync(join(work, "plan.json"), "utf8"));
    saved("plan.json", JSON.stringify({ ...stored, site: { ...stored.site, text: pasted } }), work);
    const { site } = await readOperation(work);
    expect(await readSite(saved("site.yaml", site.text ?? ""))).toMatchObject({ members: { length: 3 } });
  });

  test("is refused as a live file, and a running service keeps its last good site", async () => {
    const folder = emptyFolder();
    const good = await readSite(saved("prod.site.yaml", PLAIN, folder));
    const source = new SiteSource(good);
    await expect(readSite(saved("prod.site.yaml", pasted, folder))).rejects.toMatchObject({ code: "INVALID_CONFIG" });
    expect(await source.read()).toBe(good);
    expect(source.problem).toMatchObject({ source: "file" });
  });
});
