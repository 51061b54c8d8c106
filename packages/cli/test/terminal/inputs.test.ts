/** The commands read addresses, durations, sizes and files as people write them. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shippedFiles } from "@ovnha/simulator/internal";
import { removeFolder, SCHEMAS, startCluster, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { bytes, time } from "../../src/terminal/arguments.ts";
import { duration, size } from "../../src/terminal/text.ts";
import { run, runWith } from "../support/terminal.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

const put = (content: string | Uint8Array): string => {
  writeFileSync(join(folder, "file"), content, { mode: 0o600 });
  return join(folder, "file");
};

test("what we print as a duration or a size is read again, up to its rounding", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 2 ** 45 }), fc.nat(44), (large, shift) => {
      const value = Math.ceil(large / 2 ** shift);
      expect(Math.abs(time(duration(value)) / value - 1)).toBeLessThanOrEqual(0.25);
      expect(Math.abs(bytes(size(value)) / value - 1)).toBeLessThanOrEqual(0.05);
    }),
    { seed: 25 },
  );
});

test("sim plan takes a duration in any form", async () => {
  const plan = (down: string) => run("sim", "plan", "--members", "1", "--seeds", "1", "--down", down, "--wait", "5s");
  const given = await plan("2min, 40 s,1m30s");
  expect(given.code).not.toBe(64);
  expect(given).toEqual(await plan("120s,40s,90s"));
});

test("backup rotate takes the usual sizes, and asks for a unit", async () => {
  mkdirSync(join(folder, "backups"));
  const rotate = (rule: string) => run("backup", "rotate", join(folder, "backups"), "--dry-run", "--keep", rule);
  for (const rule of ["size=1.5G", "size=10Gi", "size=10g", "size=10737418240", "within=1d 12h, size = 1.5 GiB"])
    expect(await rotate(`last=1,${rule}`)).toMatchObject({ code: 0 });
  expect(await rotate("size=10")).toMatchObject({ code: 64, err: expect.stringContaining("a unit") });
});

test("status takes IPv4 addresses in brackets, and asks for commas between addresses", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound });
  const remotes = cluster.members.map(({ remote }) => remote.replace("127.0.0.1", "[127.0.0.1]"));
  expect(remotes[0]).toMatch(/^tcp:\[127/);
  const { code, out } = await run("status", "--nb", remotes.join(","));
  // On a busy machine, a slow answer is a warning.
  expect([code <= 1, out]).toEqual([true, expect.stringContaining("leader")]);
  const spaced = await run("status", "--nb", remotes.join(" "));
  expect(spaced).toMatchObject({ code: 64, err: expect.stringContaining("separate remotes with commas") });
});

test("types reads an ssl: address with the keys of the site file", async () => {
  const pki = await makePki(temporaryFolder());
  await using server = await startStandalone({ schemas: [SCHEMAS.northbound], listen: "ssl", tls: pki.server });
  const { ca, cert: certificate, key } = pki.client;
  const site = put(JSON.stringify({ members: [{ name: "a" }], tls: { ca, certificate, key } }));
  const types = await runWith({ environment: { OVNHA_SITE: site } }, "types", server.remote);
  expect(types).toMatchObject({ code: 0, out: expect.stringContaining("Logical_Switch") });
  expect((await run("types", server.remote)).code).not.toBe(0);
});

test("a site file with an unknown alias is wrong usage, in one line", async () => {
  const { code, err } = await run("status", "--site", put(Buffer.from("\uFEFFmembers: *x\r\n", "utf16le")));
  expect([code, err]).toEqual([64, expect.stringMatching(/^[^\n]*file:1:10: the alias \*x[^\n]*\n$/)]);
});

const SITE = "# München\nmembers:\n  - { name: zürich, nb: unix:/nonexistent/nb.sock }\n";

test.each([
  ["a byte order mark", Buffer.from(`\uFEFF${SITE}`)],
  ["UTF-16 and CR LF", Buffer.from(`\uFEFF${SITE.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\uFEFF${SITE}`, "utf16le").swap16()],
  ["a Latin-1 comment", Buffer.concat([Buffer.from("# Genève\n", "latin1"), Buffer.from(SITE)])],
])("a site file with %s opens", async (_name, bytes) => {
  expect(await run("status", "--site", put(bytes))).toMatchObject({ code: 3, out: expect.stringContaining("zürich") });
});

const SCENARIO = shippedFiles()[0]!.text;
const SCHEMA = readFileSync(SCHEMAS.northbound, "utf8");

test.each<[string, (text: string) => string | Uint8Array]>([
  ["UTF-16", (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["a byte order mark", (text) => `\uFEFF${text}`],
])("a scenario and a schema with %s give the same result", async (_name, change) => {
  for (const [text, words] of [
    [SCENARIO, ["sim", "list", "--json"]],
    [SCHEMA, ["types"]],
  ] as const) {
    const read = async (content: string | Uint8Array) => {
      const { code, out, err } = await run(...words, put(content));
      return { code, err, out: out.replace(/"line": ?\d+/g, "") };
    };
    expect(await read(change(text))).toEqual({ ...(await read(text)), code: 0 });
  }
});

test.each([
  ["Latin-1", Buffer.from('{\n"name": "zürich"}', "latin1"), /2\b.*not valid UTF-8/],
  ["UTF-16 without a byte order mark", Buffer.from('{"name": "a"}', "utf16le"), /without a byte order mark/],
])("a site file, a scenario and a schema with a value in %s are refused", async (_name, bytes, cause) => {
  for (const words of [["status", "--site"], ["sim", "list"], ["types"]])
    expect(await run(...words, put(bytes))).toMatchObject({ code: 64, err: expect.stringMatching(cause) });
});
