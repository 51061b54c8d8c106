/** The exporter's sources besides the members, on one server that has both databases. */
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ovsdbTransact, SCHEMAS, startStandalone, temporaryFolder, waitFor } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { expect, onTestFinished, test } from "vitest";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal, parsed, run } from "../support/terminal.ts";

function siteFile(folder: string, member: object, more: object = {}): string {
  const path = join(folder, "site.json");
  const members = [{ name: "a", address: "192.0.2.1", nb: false, sb: false, ...member }];
  writeFileSync(path, JSON.stringify({ members, ...more }), { mode: 0o600 });
  return path;
}

/** The series of one run whose names begin with `prefix`, without it. */
async function series(site: string, prefix: string): Promise<Record<string, number>> {
  const { out, err } = await run("metrics", "--site", site);
  expect(err).toBe("");
  const lines = out.split("\n").filter((line) => line.startsWith(prefix));
  return Object.fromEntries(
    lines.map((line) => line.slice(prefix.length).split(" ")).map(([name, value]) => [name, Number(value)]),
  );
}

test("it is ready, and serves metrics, while the cluster is down, one source hangs and another fails", async () => {
  const folder = temporaryFolder();
  const pipe = join(folder, "ca.pem");
  execFileSync("mkfifo", [pipe]);
  const site = siteFile(folder, { nb: "tcp:127.0.0.1:1" }, { tls: { ca: pipe }, backups: join(folder, "missing") });
  const terminal = fakeTerminal();
  const ended = runOvnha(["metrics", "--site", site, "--listen", ":0"], terminal);
  onTestFinished(async () => {
    terminal.abort();
    closeSync(openSync(pipe, constants.O_RDWR));
    await ended;
  });
  const url = await waitFor(() => /on (\S+)\/metrics/.exec(terminal.errors())?.[1], { what: "it to listen" });
  for (const path of ["healthz", "readyz"]) expect((await fetch(`${url}/${path}`)).status).toBe(200);
  const text = await (await fetch(`${url}/metrics`)).text();
  expect(text).toContain('ovn_cluster_member_up{database="OVN_Northbound",member="a"} 0');
  for (const source of ["certificates", "backups"]) expect(text).toContain(`_source_up{source="${source}"} 0`);
  // What is unknown has no series.
  expect(text.match(/^ovn_(northd_up|keeper|drill|backup|chassis).*/gm)).toBeNull();
  await waitFor(() => /metrics for backups: .*missing/.test(terminal.errors()), { what: "the reason" });

  siteFile(folder, { name: "b", nb: "tcp:127.0.0.1:1" });
  const hasNewMember = async (): Promise<boolean> =>
    (await (await fetch(`${url}/metrics`)).text()).includes('member="b"');
  await waitFor(hasNewMember, { what: "the changed site file" });
});

test("the last good backup is reported, and doctor names the command when it is old or damaged", async () => {
  await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
  await ovsdbTransact(server.unix, "OVN_Northbound", [{ op: "insert", table: "NB_Global", row: {} }]);
  const backups = temporaryFolder();
  const site = siteFile(server.dir, { nb: server.remote }, { backups, expected: { backupAgeHours: 2 } });
  const notices = async (): Promise<unknown> => parsed((await run("status", "--site", site, "--json")).out)["notices"];
  expect((await run("backup", "take", "--site", site)).code).toBe(0);
  const path = join(backups, readdirSync(backups).find((name) => name.endsWith(".manifest.json")) ?? "");
  const manifest = JSON.parse(readFileSync(path, "utf8"));
  const nb = '{database="OVN_Northbound"}';
  expect(await series(site, "ovn_backup_")).toEqual({
    [`timestamp_seconds${nb}`]: Date.parse(manifest.createdAt) / 1_000,
    [`age_limit_seconds${nb}`]: 7_200,
    [`durable_rows${nb}`]: 1,
    [`size_bytes${nb}`]: manifest.file.bytes,
    [`rows${nb}`]: 1,
  });
  expect(await notices()).toEqual([]);

  const takenIn = (hours: number): void =>
    writeFileSync(path, JSON.stringify({ ...manifest, createdAt: new Date(Date.now() + hours * 3_600_000) }));
  takenIn(-3);
  const { code, out } = await run("doctor", "--site", site, "--samples", "1");
  expect(code).toBe(1);
  expect(out).toMatch(/backup-stale: .*OVN_Northbound .*\b3 h\b[\s\S]*\n {2}ovnha backup take --site/);
  expect(out).not.toContain("Nothing is wrong");

  const none = [expect.objectContaining({ text: expect.stringContaining("has no good backup") })];
  takenIn(48);
  expect(await notices()).toEqual(none);
  takenIn(0);
  truncateSync(join(backups, manifest.file.name), 10);
  const damaged = expect.objectContaining({ code: "backup-failed", text: expect.stringContaining("is damaged") });
  expect(await notices()).toEqual([...none, damaged]);
});

test("stale chassis are counted, and certificates are read from files and servers", async () => {
  const { server: tls, client, expired } = await makePki(temporaryFolder());
  await using server = await startStandalone({ schemas: [SCHEMAS.southbound], listen: "ssl", tls });
  const chassis = (name: string, hostname: string, nb_cfg: number, nb_cfg_timestamp: number): object[] => [
    { op: "insert", table: "Encap", "uuid-name": `e${name}`, row: { type: "geneve", ip: name } },
    {
      op: "insert",
      table: "Chassis",
      "uuid-name": name,
      row: { name, hostname, encaps: ["named-uuid", `e${name}`] },
    },
    {
      op: "insert",
      table: "Chassis_Private",
      row: { name, chassis: ["named-uuid", name], nb_cfg, nb_cfg_timestamp },
    },
  ];
  await ovsdbTransact(server.unix, "OVN_Southbound", [
    { op: "insert", table: "SB_Global", row: { nb_cfg: 9 } },
    ...chassis("idle", "one", 9, 1),
    ...chassis("following", "two", 8, Date.now()),
    ...chassis("replaced", "two", 3, 1),
    ...["left", "also_left"].map((name) => ({ op: "insert", table: "Chassis_Private", row: { name } })),
  ]);
  const chain = join(server.dir, "chain.pem");
  writeFileSync(chain, [client.cert, expired.cert].map((path) => readFileSync(path, "utf8")).join(""));
  const site = siteFile(
    server.dir,
    { sb: server.remote },
    { tls: { ca: client.ca, certificate: chain, key: client.key } },
  );
  expect(await series(site, "ovn_chassis_")).toEqual({
    rows: 3,
    'stale{reason="behind"}': 1,
    'stale{reason="duplicate"}': 1,
    'stale{reason="orphan"}': 2,
  });
  expect(await series(site, "ovn_certificate_expiry_timestamp_seconds")).toEqual({
    [`{certificate="${client.ca}"}`]: expect.any(Number),
    [`{certificate="${chain}"}`]: Date.parse("2021-01-01T00:00:00Z") / 1_000,
    [`{certificate="${server.remote}"}`]: Date.parse("2099-12-31T23:59:59Z") / 1_000,
  });
});
