/** The chart's disk guard, run by bash before a start script that prints the NODE_IPS with which it would start. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, realOvs, startStandalone, temporaryFolder, waitFor } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { DEPLOY } from "./files.ts";

const NODE_IPS = "127.0.0.1,127.0.0.2,127.0.0.3";
const JOINS = "127.0.0.2,127.0.0.3,127.0.0.1";
const columns = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`column${index}`, { type: "string" }]));
const SCHEMA = { name: "OVN_Northbound", version: "1.0.0", tables: { T: { columns } } };

const tool = (...args: string[]) => execFileSync("ovsdb-tool", args, { stdio: "ignore" });
const FILES: Record<string, (path: string, schema: string) => unknown> = {
  missing: () => {},
  empty: (path) => writeFileSync(path, ""),
  corrupt: (path) => writeFileSync(path, "x".repeat(9_000)),
  clustered: (path, schema) => tool("create-cluster", path, schema, "tcp:127.0.0.1:1"),
  standalone: (path, schema) => tool("create", path, schema),
  joining: (path) => tool("join-cluster", path, SCHEMA.name, "tcp:127.0.0.1:1", "tcp:127.0.0.2:1"),
};

type Master = { nb?: string; sb?: string; isRecorded?: boolean; script?: string; env?: object };

async function start({ nb = "missing", sb = nb, isRecorded = true, script = "start-db.sh", env = {} }: Master) {
  const folder = temporaryFolder();
  const schema = join(folder, "schema");
  writeFileSync(schema, JSON.stringify(SCHEMA));
  FILES[nb]!(join(folder, "ovnnb_db.db"), schema);
  FILES[sb]!(join(folder, "ovnsb_db.db"), schema);
  copyFileSync(join(DEPLOY, "chart/disk-guard.sh"), join(folder, "disk-guard.sh"));
  if (isRecorded) writeFileSync(join(folder, "initialized"), "");
  writeFileSync(join(folder, script), 'set -eu; echo "started with $(printenv NODE_IPS)"');
  const port = await freePort();
  const own = { BASH_ENV: join(folder, "disk-guard.sh"), OVN_DBDIR: folder, NB_PORT: String(port) };
  const child = spawn("/bin/bash", [join(folder, script)], {
    env: { PATH: process.env["PATH"], NODE_IPS, POD_IP: "127.0.0.1", ...own, ...env },
    stdio: ["ignore", "pipe", "ignore"],
  });
  onTestFinished(() => void child.kill());
  let log = "";
  child.stdout.on("data", (data) => (log += data));
  const until = (pattern: RegExp) => waitFor(() => pattern.exec(log)?.[0], { what: `${pattern} in the log` });
  return { child, folder, port, log: () => log, outcome: () => until(/BLOCKED|started with.*\n/), until };
}

describe.skipIf(realOvs() === "skip")("with Open vSwitch", () => {
  test.each([
    ["has its files", { nb: "clustered" }, NODE_IPS],
    ["belongs to a new installation", { isRecorded: false }, NODE_IPS],
    ["has a file that an operator is restoring", { nb: "standalone", sb: "missing" }, NODE_IPS],
    ["runs a probe", { script: "ovn-healthcheck.sh" }, NODE_IPS],
    ["is not in NODE_IPS", { env: { POD_IP: "127.0.0.9" } }, NODE_IPS],
    ["manages its own membership", { env: { DYNAMIC_PEERS: "true" } }, NODE_IPS],
    ["has no cluster", { env: { NODE_IPS: "" } }, ""],
    ["is not the first, and has one file", { sb: "clustered", env: { POD_IP: "127.0.0.2" } }, NODE_IPS],
    ["is the first, and has only Southbound", { sb: "clustered" }, JOINS],
    ["is the first, and has only Northbound", { nb: "clustered", sb: "missing" }, JOINS],
    ["is the first, and has not joined yet", { nb: "joining" }, JOINS],
    ["is the first, and has a corrupt file", { nb: "corrupt", sb: "clustered" }, JOINS],
  ])("a master starts if it %s", async (_about, given, nodeIps) => {
    expect(await (await start(given)).outcome()).toBe(`started with ${nodeIps}\n`);
  });

  test("a master with a file starts although every tool of the guard is missing", async () => {
    const { until } = await start({ nb: "clustered", env: { PATH: "/nonexistent" } });
    expect(await until(/started with/)).toBe("started with");
  });

  test.each(["missing", "empty"])("a master with %s files waits, says what to run, and can be ended", async (nb) => {
    const { child, log, outcome, until } = await start({ nb, env: { POD_NAMESPACE: "ovn" } });
    expect(await outcome()).toBe("BLOCKED");
    await until(/ovnha recover --namespace ovn\n.*uninstall.*\n/);
    expect(
      log()
        .split("\n")
        .filter((line) => line.length > 80),
    ).toEqual([]);
    child.kill();
    await once(child, "exit");
    expect(log()).not.toContain("started");
  });

  test.each(["initialized", "disk-guard.sh"])("a blocked master starts when %s is deleted", async (name) => {
    const { folder, outcome, until } = await start({});
    expect(await outcome()).toBe("BLOCKED");
    rmSync(join(folder, name));
    expect(await until(/started with.*\n/)).toBe(`started with ${NODE_IPS}\n`);
  });

  test("a blocked master joins when another one has a leader", async () => {
    const { port, outcome, until } = await start({});
    expect(await outcome()).toBe("BLOCKED");
    await using _leader = await startStandalone({ schemas: [SCHEMA], remotes: [`ptcp:${port}:127.0.0.3`] });
    expect(await until(/started with.*\n/)).toBe(`started with ${JOINS}\n`);
  });
});

test("the installation checks for the variable that the patch sets", () => {
  const [script, patch] = ["install-disk-guard.sh", "disk-guard.patch.yaml"].map((name) =>
    readFileSync(join(DEPLOY, "chart", name), "utf8"),
  );
  expect(patch).toContain(`value: ${/^guard=(.*)/m.exec(script!)?.[1]} }`);
});
