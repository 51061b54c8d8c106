/** The chart's disk guard, run by bash before a start script that prints the NODE_IPS with which it would start. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, readFileSync, statSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, realOvs, startStandalone, temporaryFolder, waitFor } from "@ovnha/testkit";
import { parse } from "yaml";
import { describe, expect, onTestFinished, test } from "vitest";
import { DEPLOY } from "./files.ts";

const NODE_IPS = "127.0.0.1,127.0.0.2,127.0.0.3";
const JOINS = "127.0.0.2,127.0.0.3,127.0.0.1";
/** Lets the guard look again without its pause of several seconds. */
const SHORT_SLEEP = "#!/bin/sh\nexec /bin/sleep 0.1\n";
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

type Master = {
  nb?: string;
  sb?: string;
  isRecorded?: boolean;
  /** Runs the container of the split layout that has this component. */
  component?: string;
  script?: string;
  env?: object;
  /** The one directory is the guard's volume, the database directory, the run directory and the image's scripts. */
  files?: Record<string, string>;
};

async function start(master: Master) {
  const { nb = "missing", sb = nb, isRecorded = true, component, env = {}, files = {} } = master;
  const { script = component === undefined ? "start-db.sh" : "start-ovn-component.sh" } = master;
  const folder = temporaryFolder();
  const schema = join(folder, "schema");
  writeFileSync(schema, JSON.stringify(SCHEMA));
  FILES[nb]!(join(folder, "ovnnb_db.db"), schema);
  FILES[sb]!(join(folder, "ovnsb_db.db"), schema);
  copyFileSync(join(DEPLOY, "chart/disk-guard.sh"), join(folder, "disk-guard.sh"));
  if (isRecorded) writeFileSync(join(folder, "initialized"), "");
  writeFileSync(join(folder, script), 'set -eu; echo "started with $(printenv NODE_IPS)"; read -r');
  for (const [name, text] of Object.entries({ sleep: SHORT_SLEEP, ...files }))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  const port = await freePort();
  const own = {
    PATH: `${folder}:${process.env["PATH"]}`,
    BASH_ENV: join(folder, "disk-guard.sh"),
    OVN_DBDIR: folder,
    OVN_RUNDIR: folder,
    OVN_CENTRAL_COMPONENT: component,
    NB_PORT: String(port),
    SB_PORT: String(port),
  };
  // With a socket as its input, bash would take itself for a remote shell, and ignore BASH_ENV.
  const child = spawn("/bin/bash", ["--norc", join(folder, script)], {
    env: { NODE_IPS, POD_IP: "127.0.0.1", POD_NAME: "ovn-central-a", ...own, ...env },
    stdio: ["pipe", "pipe", "ignore"],
    detached: true,
  });
  onTestFinished(() => void (child.exitCode === null && process.kill(-child.pid!, "SIGKILL")));
  let log = "";
  child.stdout.on("data", (data) => (log += data));
  const until = (pattern: RegExp) => waitFor(() => pattern.exec(log)?.[0], { what: `${pattern} in the log` });
  const read = (name: string) => readFileSync(join(folder, name), "utf8");
  const verdict = (key: string) => /^verdict (.*)/m.exec(read(`.ovnha-guard-${key}`))?.[1];
  const started = () => until(/started with.*\n/);
  return { child, folder, port, read, verdict, log: () => log, until, started, blocked: () => until(/BLOCKED.*?"\n/s) };
}

const minutesFromNow = (minutes: number) => new Date(Date.now() + minutes * 60_000).toISOString();
const ALONE = { NODE_IPS: "127.0.0.1" };

describe.skipIf(realOvs() === "skip")("with Open vSwitch", () => {
  test.each<[string, Master, string]>([
    ["has its files", { nb: "clustered" }, NODE_IPS],
    ["belongs to a new installation", { isRecorded: false }, NODE_IPS],
    ["has a file that an operator is restoring", { nb: "standalone", sb: "missing" }, NODE_IPS],
    ["runs a probe", { script: "ovn-healthcheck.sh" }, NODE_IPS],
    ["is not in NODE_IPS", { env: { POD_IP: "127.0.0.9" } }, NODE_IPS],
    ["manages its own membership", { env: { DYNAMIC_PEERS: "true" } }, NODE_IPS],
    ["has no cluster", { env: { NODE_IPS: "" } }, ""],
    ["is not the first, and has one file", { sb: "clustered", env: { POD_IP: "127.0.0.2" } }, NODE_IPS],
    ["is the first, and has only Southbound", { sb: "clustered" }, JOINS],
    ["is the first, and has only a standalone Southbound", { sb: "standalone" }, JOINS],
    ["is the first, and has only Northbound", { nb: "clustered", sb: "missing" }, JOINS],
    ["is the first, and has not joined yet", { nb: "joining" }, JOINS],
    ["is the first, and has a corrupt file", { nb: "corrupt", sb: "clustered" }, JOINS],
    ["is alone, and has its files", { nb: "standalone", env: ALONE }, "127.0.0.1"],
    ["is alone, and can fill a new Southbound", { nb: "standalone", sb: "missing", env: ALONE }, "127.0.0.1"],
    ["runs only the database whose file it has", { component: "sb", sb: "clustered" }, NODE_IPS],
    ["runs only a database that has not joined yet", { component: "sb", nb: "clustered", sb: "joining" }, JOINS],
    ["runs the Southbound of a restored Northbound", { component: "sb", nb: "standalone", sb: "missing" }, NODE_IPS],
    ["runs only ovn-northd", { component: "northd" }, NODE_IPS],
  ])("a master starts if it %s", async (_about, given, nodeIps) => {
    expect(await (await start(given)).started()).toBe(`started with ${nodeIps}\n`);
  });

  test("a master with a file starts although the guard has no tools and cannot write", async () => {
    const { started } = await start({ nb: "clustered", env: { PATH: "/nonexistent", OVN_RUNDIR: "/nonexistent" } });
    expect(await started()).toContain("started with");
  });

  test.each<[string, Master, string]>([
    ["has no files", {}, "Northbound and Southbound"],
    ["has empty files", { nb: "empty" }, "Northbound and Southbound"],
    ["is alone, and has only Southbound", { sb: "standalone", env: ALONE }, "Northbound"],
    ["runs only Northbound, whose file is gone", { component: "nb", sb: "clustered" }, "Northbound"],
    ["runs only Southbound, whose file is gone", { component: "sb", nb: "clustered", sb: "missing" }, "Southbound"],
    ["has an expired admission", { component: "nb", files: { "admit-nb": minutesFromNow(-61) } }, "Northbound"],
    ["has an admission for tomorrow", { component: "nb", files: { "admit-nb": minutesFromNow(1_440) } }, "Northbound"],
    ["has an admission that is no time", { component: "nb", files: { "admit-nb": "now" } }, "Northbound"],
    ["has the other admission", { component: "nb", files: { "admit-sb": minutesFromNow(0) } }, "Northbound"],
  ])("a master waits, and can be ended, if it %s", async (_about, given, names) => {
    const { child, log, blocked } = await start(given);
    expect(await blocked()).toContain(`BLOCKED ${names}.\n`);
    child.kill();
    await once(child, "exit");
    expect(log()).not.toContain("started");
  });

  test("eight lines of 80 columns tell a stranger where the backups are, and how to admit a bootstrap", async () => {
    const files = { "backup-node": "w1", "backup-path": "/var/backups/ovnha/ovn-backups", "backup-bucket": "s3://b/p" };
    const { log, blocked } = await start({ files });
    await blocked();
    const lines = log().trimEnd().split("\n");
    expect(lines).toHaveLength(8);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(log()).toMatch(/https:.*\nBackups: w1:\/var\/backups\/ovnha\/ovn-backups, and s3:\/\/b\/p\n/);

    const command = `kubectl() { echo "\${@: -1}"; }\n${lines.slice(-2).join("\n")}`;
    const { data } = parse(execFileSync("bash", ["-c", command], { encoding: "utf8" }));
    const { started } = await start({ files: data, env: ALONE });
    expect(await started()).toBe("started with 127.0.0.1\n");
  });

  test("each database gets its own verdict, and the proof names the pod", async () => {
    const { folder, read, verdict, started, blocked } = await start({ nb: "clustered", sb: "missing" });
    await started();
    expect(await blocked()).toContain("BLOCKED Southbound.");
    expect([verdict("nb"), verdict("sb")]).toEqual(["admitted", "wiped"]);
    expect(read(".ovnha-guard-sb")).toContain(`boot ${readFileSync("/proc/sys/kernel/random/boot_id", "utf8")}`);
    expect(statSync(join(folder, ".ovnha-guard-sb")).mode & 0o777).toBe(0o644);
    expect([read(".ovnha-guarded-nb"), read(".ovnha-guarded-sb")]).toEqual(["ovn-central-a\n", "ovn-central-a\n"]);
  });

  test("the container without a database repeats this pod's blocks, and leaves no proof", async () => {
    const files = {
      ".ovnha-guard-nb": "verdict wiped\n",
      ".ovnha-guarded-nb": "an-earlier-pod\n",
      ".ovnha-guard-sb": "verdict wiped\n",
      ".ovnha-guarded-sb": "ovn-central-a\n",
    };
    const { read, started, blocked } = await start({ component: "manager", files });
    await started();
    expect(await blocked()).toMatch(/^BLOCKED Southbound\./);
    expect(read(".ovnha-guarded-nb")).toBe("an-earlier-pod\n");
  });

  test("an admission is used once, and only by the first master", async () => {
    const admission = { "admit-sb": minutesFromNow(-5) };
    const first = await start({ component: "sb", sb: "joining", files: { ...admission, "ovnsb_db.hdr": "{}" } });
    expect(await first.started()).toBe(`started with ${NODE_IPS}\n`);
    expect(["db", "hdr"].filter((ending) => existsSync(join(first.folder, `ovnsb_db.${ending}`)))).toEqual([]);

    const used = { ...admission, ".ovnha-used-sb": first.read(".ovnha-used-sb") };
    expect(await (await start({ component: "sb", files: used })).blocked()).toContain("Southbound");
    const second = await start({ component: "sb", files: admission, env: { POD_IP: "127.0.0.2" } });
    expect(await second.blocked()).toContain("Southbound");
  });

  test("an admission leaves a file with data alone", async () => {
    const { folder, started } = await start({
      component: "nb",
      nb: "clustered",
      files: { "admit-nb": minutesFromNow(0) },
    });
    await started();
    expect(["ovnnb_db.db", ".ovnha-used-nb"].map((name) => existsSync(join(folder, name)))).toEqual([true, false]);
  });

  test.skipIf(!existsSync("/usr/share/ovn/ovn-sb.ovsschema"))(
    "a container with both databases creates only the admitted one",
    async () => {
      const { folder, started } = await start({ files: { "admit-sb": minutesFromNow(0) } });
      expect(await started()).toBe(`started with ${JOINS}\n`);
      expect(() => tool("check-cluster", join(folder, "ovnsb_db.db"))).not.toThrow();
      expect(existsSync(join(folder, "ovnnb_db.db"))).toBe(false);
    },
  );

  test.each(["initialized", "disk-guard.sh"])("a blocked master starts when %s is deleted", async (name) => {
    const { folder, blocked, started, verdict } = await start({});
    await blocked();
    rmSync(join(folder, name));
    expect(await started()).toBe(`started with ${NODE_IPS}\n`);
    await waitFor(() => verdict("nb") === "admitted", { what: "the new verdict" });
  });

  test("a blocked master joins the database that has a leader", async () => {
    const { port, blocked, started, verdict } = await start({});
    await blocked();
    await using _leader = await startStandalone({ schemas: [SCHEMA], remotes: [`ptcp:${port}:127.0.0.3`] });
    expect(await started()).toBe(`started with ${JOINS}\n`);
    expect([verdict("nb"), verdict("sb")]).toEqual(["admitted", "wiped"]);
  });

  test("the guard asks for a leader with Kube-OVN's key exchange groups", async () => {
    const files = {
      "ovn-db-ssl-options.sh": 'ovn_db_ssl_group_option() { echo "--ssl-groups=$TLS_CURVE_PREFERENCES"; }',
      "ovsdb-client": '#!/bin/sh\ncase "$*" in *--ssl-groups=MLKEM1024*" ssl:"*) echo true ;; esac\n',
    };
    const { started } = await start({ files, env: { ENABLE_SSL: "true", TLS_CURVE_PREFERENCES: "MLKEM1024" } });
    expect(await started()).toBe(`started with ${JOINS}\n`);
  });
});

test.each(["disk-guard.patch.yaml", "disk-guard-split.patch.yaml"])(
  "the installation checks for the variable that %s sets",
  (name) => {
    const [script, patch] = ["install-disk-guard.sh", name].map((file) =>
      readFileSync(join(DEPLOY, "chart", file), "utf8"),
    );
    const env = [{ name: "BASH_ENV", value: /^guard=(.*)/m.exec(script!)?.[1] }];
    for (const container of parse(patch!).spec.template.spec.containers) expect(container.env).toEqual(env);
  },
);
