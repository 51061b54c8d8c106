/** What stops a real ovn-northd while both databases work, and whether the advice helps. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { freePort, realOvs, runCommand, SCHEMAS, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { Notice } from "../../src/report/notices.ts";
import { OvnSite } from "./ovn-site.ts";

/** Expects exactly one notice, with these words, and the exit code of its severity. */
async function only(
  site: OvnSite,
  command: "status" | "doctor",
  code: string,
  severity: string,
  words: string,
): Promise<Notice> {
  const { notices, code: exit } = await site.judge(command);
  expect(notices).toMatchObject([{ code, severity }]);
  const [notice] = notices as [Notice];
  expect(`${notice.text} ${notice.remedy}`).toContain(words);
  expect(exit).toBe(["info", "warning", "critical"].indexOf(severity));
  return notice;
}

describe.skipIf(realOvs() === "skip")("the databases work", { timeout: 240_000 }, () => {
  test("and so does a busy ovn-northd", async () => {
    const site = await OvnSite.start(1);
    let isBusy = true;
    const writer = (async () => {
      for (let number = 0; isBusy; number++) await site.nbctl("--wait=sb", "lsp-add", "first", `p${number}`);
    })();
    const codes = [];
    for (const command of ["status", "doctor", "status"] as const) codes.push((await site.judge(command)).code);
    isBusy = false;
    await writer;
    expect(codes).toEqual([0, 0, 0]);
  });

  test("but ovn-northd is frozen, or another client has its lock", async () => {
    const site = await OvnSite.start(1);
    (await site.startNorthd("m1")).kill("SIGSTOP");
    await site.follow(await only(site, "status", "northd-hung", "critical", "by a signal"));
    await site.works();

    site.run("thief", ["ovsdb-client", "steal", site.sockets("sb"), "ovn_northd"]);
    await waitFor(() => readFileSync(join(site.folder, "thief.out"), "utf8").includes("locked"), { what: "the lock" });
    await only(site, "status", "northd-standby", "warning", "lock holder");
    await site.nbctl("set", "NB_Global", ".", "nb_cfg=100");
    await only(site, "status", "northd-standby", "critical", "pending change");
    await site.stop("thief");
    await site.works();
  });

  test("but ovn-northd is frozen, which recover reports with exit code 1 and leaves alone", async () => {
    const site = await OvnSite.start(3);
    (await site.startNorthd("m1")).kill("SIGSTOP");
    const { code, out } = await site.ovnha("recover", "--yes");
    expect(out).toMatch(/cannot\s+fix.*critical northd-hung.*\n {2}kill -CONT \d+\n$/s);
    expect(code).toBe(1);
    await site.follow(await only(site, "status", "northd-hung", "critical", "by a signal"));
    await site.works();
    expect((await site.ovnha("recover", "--yes")).code).toBe(0);
  });

  test("but a standby ovn-northd has no certificate, or is stopped", async () => {
    const site = await OvnSite.start(3);
    await site.startNorthd("m2", { sb: `ssl:127.0.0.1:${await freePort()}` });
    const log = (): string => readFileSync(site.at("m2", "ovn-northd.log"), "utf8");
    await waitFor(() => log().includes("suppressing further logging"), { what: "several attempts" });
    await only(site, "doctor", "northd-cannot-take-over", "warning", "no usable key or certificate");
    await site.stop("m2 northd");
    await only(site, "doctor", "northd-cannot-take-over", "info", "stopped on m2");
    await site.startNorthd("m2");
    await site.works();
  });

  test("but ovn-northd cannot connect", async () => {
    const site = await OvnSite.start(1);
    const missing = `unix:${site.at("m1", "missing.sock")}`;
    for (const [addresses, words] of [
      [{ nb: missing }, "m1 holds the Southbound lock"],
      [{ sb: site.sockets("nb") }, "wrong database"],
    ] as const) {
      await site.startNorthd("m1", addresses);
      await only(site, "status", "northd-cut-off", "critical", words);
    }
    await site.startNorthd("m1");
    await site.works();
  });

  test("but one row makes every transaction fail, also where no client raises nb_cfg", async () => {
    const site = await OvnSite.start(1);
    await site.nbctl("create", "Address_Set", "name=web_ip4", "--", "pg-add", "web");
    const hasFailed = (): boolean =>
      readFileSync(site.at("m1", "ovn-northd.log"), "utf8").includes("transaction error");
    await waitFor(hasFailed, { what: "the error" });
    await only(site, "status", "northd-commit-fails", "warning", "web_ip4");
    await site.nbctl("set", "NB_Global", ".", "nb_cfg=100");
    await only(site, "doctor", "northd-commit-fails", "critical", "Address_Set");
    await site.nbctl("destroy", "Address_Set", "web_ip4");
    await site.nbctl("--wait=sb", "sync");
    // The error is still the last one in the log.
    expect(await site.judge("status")).toEqual({ code: 0, notices: [] });
  });

  test("but Southbound was not converted after an upgrade", async () => {
    const site = await OvnSite.start(1);
    const { cksum: _, ...schema } = JSON.parse(readFileSync(SCHEMAS.southbound, "utf8"));
    const old = join(site.folder, "old.ovsschema");
    writeFileSync(old, JSON.stringify({ ...schema, version: "20.1.0" }));
    await runCommand("ovsdb-client", ["convert", site.sockets("sb"), old]);
    await site.works();
    await site.follow(await only(site, "doctor", "schema-mismatch", "warning", "schema version 20.1.0"));
    await site.works();
    expect(await site.judge("doctor")).toEqual({ code: 0, notices: [] });
  });

  test("but addresses and descriptors run out, and no chassis can connect", async () => {
    const site = await OvnSite.start(1);
    await site.nbctl("set", "Logical_Switch", "first", "other_config:subnet=10.0.0.0/30");
    await site.nbctl("--wait=sb", "lsp-add", "first", "p", "--", "lsp-set-addresses", "p", "dynamic");
    await only(site, "doctor", "pool-nearly-full", "warning", "switch first: 1 needed, capacity 1");
    await site.nbctl("--wait=sb", "set", "Logical_Switch", "first", "other_config:subnet=10.0.0.0/24");

    const pid = readFileSync(site.at("m1", "sb.pid"), "utf8").trim();
    // The questions of doctor need some descriptors too, so the server gets so many clients that those are under 10 %.
    const clients = [];
    for (let number = 0; number < 300; number++) {
      const socket = connect(site.at("m1", "sb.sock")).on("error", () => {});
      socket.write('{"method":"echo","params":[],"id":0}');
      await new Promise((resolve) => socket.once("data", resolve));
      clients.push(socket);
    }
    await runCommand("prlimit", [`--pid=${pid}`, `--nofile=${readdirSync(`/proc/${pid}/fd`).length + 25}:`]);
    await site.follow(await only(site, "doctor", "descriptors-low", "warning", "OVN_Southbound on m1"));
    expect(await site.judge("doctor")).toEqual({ code: 0, notices: [] });
    for (const socket of clients) socket.destroy();

    for (const number of [1, 2]) await site.sbctl("chassis-add", `c${number}`, "geneve", `192.0.2.${number}`);
    await only(site, "doctor", "no-listener", "critical", "2 chassis");
  });
});
