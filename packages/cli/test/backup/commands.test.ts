/** What the commands say if something is missing or wrong. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCluster } from "@ovnha/dbfile";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { run } from "../support/terminal.ts";

const site = join(temporaryFolder(), "site.yaml");
writeFileSync(site, "members: [{ name: a, nb: tcp:127.0.0.1:1, sb: false }]", { mode: 0o600 });

test.each([
  [["backup", "verify", "/nowhere/x.db"], 3, /x\.db does not exist\. Check the path/],
  [["backup", "list", "/nowhere"], 3, /\/nowhere does not exist\. Pass the directory/],
  [["backup", "rotate", "/nowhere", "--keep", "last=1"], 3, /does not exist\. Pass the directory/],
  [["backup", "rehearse", "/nowhere/x.db"], 3, /does not exist\. Check the path/],
  [["backup", "take", "--into", "/nowhere/new", "--site", site], 3, /\/nowhere does not exist\. Mount/],
  [["backup", "take", "--site", site], 64, /--into DIR/],
  [["backup", "take", "--into", "/tmp", "--site", site, "--accept", "everything"], 64, /everything.* rows-lost,/],
  [["backup", "list"], 64, /no backup directory/],
  [["backup", "rotate", "/tmp"], 64, /--keep daily=/],
  [["backup", "rotate", "/tmp", "--keep", "sometimes=1"], 64, /"sometimes".* last, hourly,/],
  [["backup", "check-dirs", "--profile", "nothing"], 64, /nothing.*debian/],
  [["backup", "check-dirs", "--moved", "a=b"], 64, /two absolute paths/],
  [["restore", "/nowhere/x.db", "--site", site], 3, /\/nowhere\/x\.db does not exist\. Check the path/],
  [["restore", "x.db", "--resume", "/tmp"], 64, /--resume.*--undo.*--status/],
  [["restore", "--site", site], 64, /no backup directory/],
  [["gate", "b", "--site", site, "--", "true"], 125, /b/],
  [["gate", "--wrong", "--", "true"], 125, /--wrong/],
  [["replace", "a", "--db", "sb", "--site", site], 64, /sb/],
  [["file", "inspect", "/nowhere.db"], 3, /\/nowhere\.db/],
])("%j: a message with a remedy", async (args, code, remedy) => {
  const result = await run(...args);
  expect(result).toMatchObject({ code, err: expect.stringMatching(remedy) });
  expect(result.err).not.toMatch(/\n {4}at /);
});

test("rank says where to start; a file that cannot be compared has no number of lost entries", async () => {
  const folder = temporaryFolder();
  const schema = { name: "Lab", version: "1.0.0", tables: { T: { columns: { a: { type: "string" } } } } };
  const make = async (name: string): Promise<string> => {
    const path = join(folder, name);
    await createCluster({ path, schema, localAddress: "tcp:127.0.0.1:1" });
    return path;
  };
  const [one, other, broken] = [await make("one.db"), await make("other.db"), join(folder, "broken.db")];
  writeFileSync(broken, "not a database");
  const { code, out } = await run("file", "rank", one, other, broken);
  const [first, ...rest] = out.split("\n");
  const line = (path: string): string => rest.find((text) => text.endsWith(path)) ?? "";
  expect({ code, first }).toMatchObject({
    code: 0,
    first: expect.stringMatching(/^Best file .*(one|other)\.db$/),
  });
  expect(line(broken)).toMatch(/ - +\S*broken\.db$/);
  expect([one, other].map((path) => / nothing +\S+$/.test(line(path))).sort()).toEqual([false, true]);
  const none = await run("file", "rank", broken);
  expect(none).toMatchObject({ code: 1, out: expect.stringMatching(/^None of these files/) });
});
