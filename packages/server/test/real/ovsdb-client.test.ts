/** Every command of ovsdb-client prints the same for our server and for ovsdb-server. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ovsVersion } from "@ovnha/testkit/environment";
import { runCommand, temporaryFolder } from "@ovnha/testkit/processes";
import { startStandalone } from "@ovnha/testkit/server";
import { expect, test } from "vitest";
import { startServer } from "../../src/index.ts";
import { LAB_JSON, OLDER_LAB } from "../support/lab.ts";

const SCHEMA = { ...LAB_JSON, cksum: "12345 678" };
const ports = ["named-uuid", "p"];
const INSERT = JSON.stringify([
  "Lab",
  { op: "insert", table: "Port", row: { name: "p0", tag: 5 }, "uuid-name": "p" },
  { op: "insert", table: "Switch", row: { name: "sw0", ports, ids: ["map", [["a", "1"]]] } },
]);
const SELECT = JSON.stringify(["Lab", { op: "select", table: "Switch", where: [] }]);
const DELETE = JSON.stringify(["Lab", { op: "delete", table: "Switch", where: [] }]);

/** In a shell, with the remote as $R. A command that would go on is stopped when it has printed `until`; if that has a group, only the group is compared. */
const COMMANDS: readonly (string | readonly [command: string, until: RegExp])[] = [
  "list-dbs $R | sort",
  "get-schema $R Lab",
  "get-schema-version $R",
  "get-schema-cksum $R",
  "list-tables $R",
  "list-columns $R Lab Switch",
  `transact $R '${INSERT}'`,
  `transact $R '${INSERT}'`.replace('"tag":5', '"tag":"five"'),
  `query $R '${DELETE}'`,
  `query $R '${SELECT}'`,
  ["monitor $R Switch name,ports", /sw0.*\n/],
  ["monitor $R ALL", /(?=[\s\S]*sw0.*\n)(?=[\s\S]*p0.*\n)/],
  [`monitor-cond $R '[["name","==","sw0"]]' Switch name,ids`, /sw0.*\n/],
  [`monitor-cond-since $R Lab '[["tag",">",1]]' Port name,tag`, /p0.*\n/],
  "wait $R Lab connected",
  'backup $R >backup.db && ovsdb-tool query backup.db "$SELECT"',
  `transact $R '${DELETE}'`,
  "restore $R <backup.db",
  "dump $R",
  ["lock $R job", /\n/],
  ["steal $R job", /\n/],
  // Alone, it can only be refused, which it does not print.
  ["unlock $R job -vjsonrpc:console:dbg", /(without .*lock.* or .*steal).*\n/],
  "needs-conversion $R older.ovsschema",
  "convert $R older.ovsschema",
  "needs-conversion $R older.ovsschema",
  "dump $R",
];

async function transcript(remote: string): Promise<string[]> {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "older.ovsschema"), JSON.stringify(OLDER_LAB));
  const env = { ...process.env, R: remote, SELECT, OVS_RUNDIR: cwd };
  const printed: string[] = [];
  for (const [command, until] of COMMANDS.map((each) =>
    typeof each === "string" ? ([each, undefined] as const) : each,
  )) {
    const line = `${until === undefined ? "" : "exec "}ovsdb-client --timeout=50 -vconsole:off ${command} 2>&1`;
    const child = spawn("sh", ["-c", line], { cwd, env, stdio: ["ignore", "pipe", "inherit"] });
    let text = "";
    child.stdout.setEncoding("utf8").on("data", (more: string) => {
      text += more;
      if (until?.test(text)) child.kill("SIGKILL");
    });
    const [status] = await once(child, "close");
    if (until !== undefined) expect(text).toMatch(until);
    const lines = (until?.exec(text)?.[1] ?? text)
      .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID")
      .split("\n");
    // The tables of an update are printed in the order of a hash.
    printed.push(
      `${command}: ${until === undefined ? status : "stopped"}\n${(until ? lines.sort() : lines).join("\n")}`,
    );
  }
  return printed;
}

test.skipIf(ovsVersion() === undefined)("every command of ovsdb-client", async () => {
  const named = [...(await runCommand("ovsdb-client", ["--help"])).matchAll(/^ {2}([a-z-]+) .*\[SERVER\]/gm)];
  const tried = COMMANDS.map((each) => [each].flat()[0]?.toString().split(" ")[0]);
  // The help leaves out one command.
  expect(new Set(tried)).toEqual(new Set([...named.map(([, name]) => name), "restore"]));
  await using real = await startStandalone({ schemas: [SCHEMA] });
  await using ours = await startServer({ schema: SCHEMA });
  const expected = await transcript(real.remote);
  expect(expected.filter((text) => !/: (0|stopped)\n/.test(text))).toEqual([]);
  expect(await transcript(ours.remote)).toEqual(expected);
});
