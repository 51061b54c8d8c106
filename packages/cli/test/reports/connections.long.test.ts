/** Real servers that cannot listen or connect, and clients whose schema is newer than the database's. */
import { spawnSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { explainPaste, readSite } from "@ovnha/cluster";
import { decideKeeper } from "@ovnha/operations/internal";
import { type Examination, examine } from "@ovnha/operations";
import { openDatabase } from "@ovnha/client";
import { realOvs, runCommand, SCHEMAS, waitFor } from "@ovnha/testkit";
import { type Loopback, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { control, daemon, ctl, doctor, end, logs, startNorthd, startOvn } from "./support.ts";

const examined = async (lab: Loopback): Promise<Examination> => examine(await readSite(lab.path));

function remedyOf({ verdict }: Examination, code: string, member: string): string | undefined {
  return verdict.databases[0]?.findings.find((one) => one.code === code && one.members.includes(member))?.remedy.text;
}

/** Adds a relay to the site file. Its resolver answers for the zone `example.` itself, and sends no query. */
function startRelay(lab: Loopback, name: string, source: string): ReturnType<typeof daemon> {
  const base = join(lab.folder, name);
  const [socket, unixctl, log] = [`${base}.sock`, `${base}.ctl`, `${base}.log`];
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  site.members.push({ name, sb: false, nb: { relay: true, remote: `unix:${socket}`, socket, control: unixctl, log } });
  writeFileSync(lab.path, JSON.stringify(site));
  writeFileSync(`${base}.unbound`, 'server:\n local-zone: "example." static\n');
  writeFileSync(`${base}.resolv`, `nameserver ${lab.server("m1").host.ip}\n`);
  const resolver = [`OVS_UNBOUND_CONF=${base}.unbound`, `OVS_RESOLV_CONF=${base}.resolv`];
  const options = [`--remote=punix:${socket}`, `--unixctl=${unixctl}`, `--log-file=${log}`];
  return daemon(lab.folder, [...resolver, "ovsdb-server", ...options, `relay:OVN_Northbound:${source}`]);
}

describe.skipIf(realOvs() === "skip")("failed connections", { timeout: 240_000 }, () => {
  test("expired certificates are the first cause in doctor, recover and the keeper", async () => {
    const lab = await startLoopback({ databases: ["nb"], tls: true });
    onTestFinished(() => lab[Symbol.asyncDispose]());
    const { server: valid, expired } = lab.pki ?? expect.unreachable();
    for (const server of [lab.server("m2"), lab.server("m3")]) {
      const path = join(server.host.home, "nb.conf");
      writeFileSync(path, readFileSync(path, "utf8").replace(valid.key, expired.key).replace(valid.cert, expired.cert));
      await server.service("restart");
    }
    for (const name of ["m2", "m3"]) await logs(lab.server(name).log, /certificate expired/, 4);

    const { causes, health, observation, verdict } = await examined(lab);
    expect(health).toBe("critical");
    expect(causes[0]?.finding).toMatchObject({ code: "certificate-expired", members: ["m2", "m3"] });
    expect((await ovnha(lab, ["recover"])).output).toMatch(/Cause +certificate-expired/);
    const { decision } = decideKeeper(await readSite(lab.path), { observation, verdict, actions: [] });
    expect(decision.text.indexOf(causes[0]?.finding.title ?? "missing")).toBe(0);

    // A server that notices the new key before the new certificate loads neither, until both change again.
    copyFileSync(valid.key, expired.key);
    for (const name of ["m2", "m3", "m2", "m3"]) await lab.server(name).status();
    copyFileSync(valid.cert, expired.cert);
    expect(causes[0]?.finding.remedy.text).toContain("touch CERTIFICATE KEY");
    await runCommand("touch", [expired.cert, expired.key]);
    await lab.writeToAll();
    await waitFor(async () => remedyOf(await examined(lab), "certificate-expired", "m2") === undefined, {
      what: "the finding to end",
      deadlineMs: 60_000,
    });
  });

  test("each relay's log explains why it is disconnected", async () => {
    const lab = await startOvn(["nb"]);
    const source = lab.server("m1");
    startRelay(lab, "port", `tcp:${source.host.ip}:7999`);
    startRelay(lab, "name", "tcp:db1.example:7641");
    startRelay(lab, "raft", source.address);
    await logs(join(lab.folder, "name.log"), /failed to resolve/);

    const found = await examined(lab);
    expect(remedyOf(found, "connect-failed", "port")).toContain(source.remote);
    expect(remedyOf(found, "name-unresolved", "name")).toContain("db1.example");
    expect(remedyOf(found, "connect-failed", "raft")).toContain(source.address);

    await control(source, "ovsdb-server/add-remote", `ptcp:7999:${source.host.ip}`);
    await logs(join(lab.folder, "port.log"), /: connected$/);
    expect(remedyOf(await examined(lab), "connect-failed", "port")).toBeUndefined();
  });

  test("a client address is compared with the server's listeners", async () => {
    const lab = await startLoopback({ databases: ["nb"], tls: true });
    onTestFinished(() => lab[Symbol.asyncDispose]());
    const [m1, m2, m3] = [lab.server("m1"), lab.server("m2"), lab.server("m3")];
    const site = readFileSync(lab.path, "utf8")
      .replace(m1.siteRemote, m1.siteRemote.replace("ssl:", "tcp:"))
      .replace(m2.siteRemote, m2.remote.replace("tcp:", "ssl:"))
      .replace(m3.siteRemote, `ssl:${m3.host.ip}:7999`);
    writeFileSync(lab.path, site);

    const found = await examined(lab);
    for (const { name, ip } of [m1.host, m2.host, m3.host])
      expect(remedyOf(found, "client-port-silent", name) ?? remedyOf(found, "bad-answer", name)).toContain(
        `pssl:7651:${ip}`,
      );
  });

  test.each(["nb", "sb"] as const)("an ovn-northd that uses the Raft port of %s is cut off", async (key) => {
    const lab = await startOvn();
    const first = startNorthd(lab, "m1");
    await ctl(lab, "nb", "--wait=sb", "sync");
    await end(first.child);
    const { address } = lab.server("m2", key);
    const { log } = key === "nb" ? startNorthd(lab, "m1", address) : startNorthd(lab, "m1", undefined, address);
    await logs(log, new RegExp(`${address}: connected`));

    const { notices } = await examined(lab);
    expect(notices.filter(({ code }) => code.startsWith("northd-"))).toMatchObject([
      { code: "northd-cut-off", text: expect.stringContaining(address) },
    ]);
  });

  test("an unknown error is quoted without changing the exit code, and a failover leaves only minor ones", async () => {
    const lab = await startOvn(["nb"]);
    const leader = await lab.leader();
    await leader.kill();
    await lab.write();
    await leader.join();
    await lab.writeToAll();
    await waitFor(async () => (await examined(lab)).health === "ok", { what: "all links", deadlineMs: 60_000 });
    const { logErrors = [] } = await examined(lab);
    expect(logErrors.flatMap(({ kinds }) => kinds.filter(({ isMinor }) => !isMinor))).toEqual([]);

    const { host, log } = lab.server("m2");
    await fetch(`http://${host.ip}:7641/`).catch(() => undefined);
    await logs(log, /error parsing stream/);
    expect(await doctor(lab)).toMatchObject({ code: 0, said: expect.stringContaining("error parsing stream") });
  });

  test("the C IDL's and our client's reports of a missing table or column are a schema mismatch", async () => {
    const { folder } = await startOvn(["nb"]);
    const schema = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8"));
    delete schema.tables.Logical_Switch.columns.other_config;
    const [schemaFile, file, remote] = [join(folder, "old.json"), join(folder, "old.db"), `unix:${folder}/old.sock`];
    writeFileSync(schemaFile, JSON.stringify(schema));
    await runCommand("ovsdb-tool", ["create", file, schemaFile]);
    const server = daemon(folder, ["ovsdb-server", file, `--remote=p${remote}`]);
    await runCommand("ovsdb-client", ["wait", remote, "OVN_Northbound", "connected"]);
    await using db = await openDatabase("OVN_Northbound", { remote });

    const reports = [
      spawnSync("ovn-nbctl", ["--timeout=20", `--db=${remote}`, "list", "Logical_Switch"]).stderr,
      await db.select("Newer_Table").catch(String),
      await db.select("Logical_Switch", { columns: ["other_config"] }).catch(String),
      await db.transact((tx) => tx.insert("Logical_Switch", { other_config: {} })).catch(String),
    ];
    for (const report of reports.map(String))
      expect(explainPaste(report).logs[0]?.notices, report).toMatchObject([{ code: "schema-mismatch" }]);
    await end(server);
  });
});
