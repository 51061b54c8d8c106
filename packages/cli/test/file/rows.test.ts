/** `file show`, `file diff` and `file history` on a small Northbound database, and `types` on its file. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Northbound } from "@ovnha/ovn";
import { formatSchema } from "@ovnha/client/core";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test, vi } from "vitest";
import { runOvnha } from "../../src/program.ts";
import { addSwitch, sandbox } from "../support/sandbox.ts";
import { fakeTerminal, parsed, run } from "../support/terminal.ts";

const folder = temporaryFolder();
const id = (start: string): string => `${start.padEnd(8, "0")}-0000-4000-8000-000000000000`;
const minute = (number: number): number => Date.UTC(2026, 0, 1, 9, number);

function put(name: string, records: readonly unknown[], schema: unknown = formatSchema(Northbound.parsed)): string {
  const texts = [schema, ...records].map((record) => {
    const body = `${JSON.stringify(record)}\n`;
    return `OVSDB JSON ${Buffer.byteLength(body)} ${createHash("sha1").update(body).digest("hex")}\n${body}`;
  });
  writeFileSync(join(folder, name), texts.join(""));
  return join(folder, name);
}

const FORGED = "a\u001B[31m\nb";
const made = {
  Logical_Router: { [id("e1")]: { name: "edge", nat: ["uuid", id("a1")] } },
  NAT: { [id("a1")]: { type: "snat", external_ip: "192.0.2.1", logical_ip: "10.0.0.0/24" } },
  Logical_Switch: {
    [id("51")]: {
      name: "twin",
      other_config: [
        "map",
        [
          ["a", "1"],
          ["b", "2"],
        ],
      ],
    },
    [id("52")]: { name: "twin" },
    [id("53")]: { name: FORGED },
  },
  _date: minute(1),
};
const changed = {
  Logical_Router: { [id("e1")]: null },
  NAT: { [id("a1")]: null },
  Logical_Switch: {
    [id("51")]: {
      other_config: [
        "map",
        [
          ["a", "1"],
          ["b", "3"],
        ],
      ],
    },
  },
  _comment: "ovn-nbctl: lr-del edge",
  _date: minute(5),
};
const [early, late] = [put("early.db", [made]), put("late.db", [made, changed])];

test("file history finds a row whose name is a uuid, by that name and by its own uuid", async () => {
  const path = put("uuid-name.db", [{ Logical_Switch: { [id("51")]: { name: id("6f") } } }]);
  for (const row of [id("6f"), id("51")]) {
    const { code, out } = await run("file", "history", path, "Logical_Switch", row, "--json");
    expect([code, parsed(out)["uuid"]]).toEqual([0, id("51")]);
  }
});

test("show counts the rows, now and earlier, and says where the log begins", async () => {
  expect(parsed((await run("file", "show", late, "--json")).out)["tables"]).toEqual({ Logical_Switch: 3 });
  expect((await run("file", "show", late, "--at", "2026-01-01 09:04")).out).toMatch(/^Logical_Router +1$/m);
  const before = await run("file", "show", late, "Logical_Router", "edge", "--at", "2026-01-01 09:00");
  expect(before).toMatchObject({ code: 3, out: "", err: expect.stringContaining("2026-01-01T09:01:00") });
});

test.each(["edge", "E100", id("e1")])("a deleted row is found as %s", async (row) => {
  const { code, out } = await run("file", "show", late, "Logical_Router", row);
  expect(code).toBe(0);
  expect(out).toMatch(/2026-01-01T09:05:00\.000Z .* 2\b.*\n {2}ovn-nbctl: lr-del edge\n/);
  expect(out).toContain("nat                 : [a1000000 (snat 192.0.2.1 10.0.0.0/24)]\n");
  expect(parsed((await run("file", "show", late, "Logical_Router", row, "--json")).out)).toMatchObject({
    deleted: { index: 2, dateMs: minute(5) },
    rows: [{ uuid: id("e1"), name: "edge", columns: { nat: [id("a1")] } }],
  });
  expect((await run("file", "history", late, "Logical_Router", row)).out).toMatch(/insert.*delete.*lr-del edge/s);
});

test.each(["show", "history"])("%s explains a name that does not fit", async (command) => {
  const ask = (...args: string[]): ReturnType<typeof run> => run("file", command, late, ...args);
  expect(await ask("Logical_Switch", "twin")).toMatchObject({
    code: 64,
    err: expect.stringContaining(`\n  ${id("51")}  twin\n  ${id("52")}  twin`),
  });
  expect((await ask("logical_swich", "twin")).err).toContain("Logical_Switch?");
  expect(await ask("Logical_Router", "core")).toMatchObject({
    code: 1,
    out: expect.stringContaining("2026-01-01T09:01:00.000Z"),
  });
  expect((await ask("NAT", "snat")).out).toMatch(/NAT .*"name"/);
});

test("an empty table is said to be empty", async () => {
  expect(await run("file", "show", late, "Logical_Router")).toEqual({
    code: 0,
    out: "",
    err: expect.stringContaining("Logical_Router has no rows"),
  });
  expect((await run("file", "show", early, "Logical_Router")).err).toBe("");
});

test("a folder is answered with its last files, and live with the command that reads the members' logs", async () => {
  const backups = temporaryFolder();
  for (const day of [1, 2, 3, 4]) writeFileSync(join(backups, `${day}.db`), readFileSync(late));
  expect(await run("file", "diff", backups, "live")).toMatchObject({
    code: 3,
    err: expect.stringMatching(/:\n.*4\.db\n.*3\.db\n.*2\.db\n {2}and 1 more/),
  });
  expect(await run("file", "history", "live", "Logical_Router", "edge")).toMatchObject({
    code: 3,
    err: expect.stringContaining("\n  ovnha undelete TABLE ROW --dry-run"),
  });
});

test("a new row is preferred to a deleted one of its name, which is mentioned", async () => {
  const again = put("again.db", [made, changed, { Logical_Router: { [id("e2")]: { name: "edge" } } }]);
  const { out, err } = await run("file", "show", again, "Logical_Router", "edge");
  expect(out).toContain(id("e2"));
  expect(err).toContain(`${id("e1")}  edge  deleted 2026-01-01T09:05`);
});

test("the text of a row cannot colour the terminal or begin a line", async () => {
  const commands = [
    ["show", late, "Logical_Switch"],
    ["history", late, "Logical_Switch", FORGED],
    ["diff", put("none.db", []), late],
  ];
  for (const args of commands) {
    const { out } = await run("file", ...args);
    expect(out).toContain('"a\\u001b[31m\\nb"');
    expect(out).not.toContain("\u001B");
  }
});

test("rows are printed as fast as they are read, and no longer than that", async () => {
  const closed = new AbortController();
  const terminal = { ...fakeTerminal(), outputClosed: closed.signal, drained: async () => closed.abort() };
  expect(await runOvnha(["file", "show", late, "Logical_Switch"], terminal)).toBe(0);
  expect(terminal.text().match(/^_uuid/gm)).toHaveLength(1);
});

test("history keeps the newest changes, and says how many it left out", async () => {
  const changes = Array.from({ length: 100_010 }, (_, n) => ({ T: { [id("1")]: { n: n + 1 } } }));
  const schema = { name: "D", tables: { T: { columns: { n: { type: "integer" } } } } };
  const path = put("long.db", [...changes, { T: { [id("1")]: null } }], schema);
  const { out } = await run("file", "history", path, "T", "1000");
  expect(out.slice(0, 70)).toMatch(/^11 .*\n- {2}modify {2}entry 12\n/);
  expect(out.slice(-50)).toContain("delete  entry 100011\n    n: 100010\n");
}, 60_000);

test("diff names rows, and shows only the elements that differ", async () => {
  expect(await run("file", "diff", late, late)).toEqual({ code: 0, out: "No differences.\n", err: "" });
  const { code, out } = await run("file", "diff", early, late);
  expect(code).toBe(1);
  expect(out).toContain('~ Logical_Switch 51000000 (twin)\n    - other_config: b="2"\n    + other_config: b="3"\n');
  expect(out).toContain("- Logical_Router e1000000 (edge)\n    - name: edge\n    - nat: a1000000 (snat 192.0.2.1");
  expect(parsed((await run("file", "diff", late, early, "--json")).out)["rows"]).toContainEqual({
    table: "Logical_Router",
    uuid: id("e1"),
    name: "edge",
    kind: "added",
    removed: {},
    added: { name: "edge", nat: [id("a1")] },
  });
  const other = put("other.db", [], { name: "D", tables: {} });
  expect(await run("file", "diff", late, other)).toMatchObject({ code: 64, out: "" });
});

test("a damaged end is named", async () => {
  writeFileSync(join(folder, "cut.db"), readFileSync(late).subarray(0, -9));
  expect((await run("file", "diff", early, join(folder, "cut.db"))).err).toMatch(/unreadable end of .*cut\.db/);
});

test("diff compares a backup with the cluster, and leaves no copy", async () => {
  await using cluster = await sandbox();
  const into = temporaryFolder();
  const taken = parsed((await run("backup", "take", "--site", cluster.site, "--into", into, "--gzip", "--json")).out);
  const [{ path }] = taken["backups"] as [{ path: string }];
  const scratch = temporaryFolder();
  using _ = { [Symbol.dispose]: () => void vi.unstubAllEnvs() };
  vi.stubEnv("TMPDIR", scratch);
  expect(await run("file", "diff", path, "live", "--site", cluster.site)).toMatchObject({ code: 0, err: "" });
  await addSwitch(cluster.remote, "later");
  const diff = async (...sides: string[]): Promise<string> =>
    (await run("file", "diff", ...sides, "--site", cluster.site)).out;
  expect(await diff(path, "live")).toMatch(/^\+ Logical_Switch \w{8} \(later\)/m);
  expect(await diff("live", path)).toMatch(/^- Logical_Switch \w{8} \(later\)/m);
  expect(readdirSync(scratch)).toEqual([]);
});

test("types reads the schema of a database file, also of a packed one", async () => {
  writeFileSync(join(folder, "late.db.gz"), gzipSync(readFileSync(late)));
  for (const path of [late, join(folder, "late.db.gz")])
    expect(parsed((await run("types", path, "--json")).out)["schema"]).toEqual(formatSchema(Northbound.parsed));
});

test("file history prints only the difference of a large set or map", async () => {
  const names = Array.from({ length: 30 }, (_, number) => `n${number}`);
  const change = (columns: object) => ({ Address_Set: { [id("a5")]: columns }, _is_diff: true });
  const path = put("large.db", [
    change({ name: "all", addresses: ["set", names], external_ids: ["map", names.map((name) => [name, "old"])] }),
    change({ addresses: ["set", ["n1", "extra"]], external_ids: ["map", [["n2", "new"]]] }),
  ]);
  const { out } = await run("file", "history", path, "Address_Set", "all");
  expect(out).toContain("addresses: removed [n1], added [extra] (now 30)\n");
  expect(out).toContain("external_ids: removed {n2=old}, added {n2=new} (now 30)\n");
});
