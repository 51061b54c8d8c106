/** Real servers whose ports this machine cannot use, behind a real sshd. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbCluster, ovsdbTransact, realOvs, SCHEMAS, startCluster, temporaryFolder } from "@ovnha/testkit";
import { makePki, type Pki } from "@ovnha/testkit/pki";
import { startSshd } from "@ovnha/testkit/sshd";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../support/terminal.ts";

const sshd = await startSshd();

describe.skipIf(sshd === undefined || realOvs() !== "present")("servers behind ssh", { timeout: 60_000 }, () => {
  let pki: Pki;
  let cluster: OvsdbCluster;
  beforeAll(async () => {
    pki = await makePki(temporaryFolder());
    // As with MicroOVN and Incus, the certificate of the servers does not name their addresses.
    cluster = await startCluster({ schema: SCHEMAS.northbound, tls: pki.wrongHost });
    const sockets = cluster.members.map(({ unix }) => unix).join();
    await ovsdbTransact(sockets, "OVN_Northbound", [{ op: "insert", table: "Logical_Switch", row: { name: "one" } }]);
  });
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await sshd?.[Symbol.asyncDispose]();
  });

  const files = (): object => ({ ca: pki.client.ca, certificate: pki.client.cert, key: pki.client.key });

  /** Returns the flags for a site. `server` and `member` change what it says about each of them. */
  function siteOf(tls: object | undefined, server: object = {}, member?: (index: number) => object): string[] {
    const members = cluster.members.map(({ dir, unix, ssl }, index) => ({
      name: `node${index}`,
      ssh: sshd?.target,
      nb: {
        remote: ssl,
        socket: unix.slice("unix:".length),
        control: join(dir, "ctl"),
        file: cluster.file(index),
        ...server,
      },
      sb: false,
      ...member?.(index),
    }));
    const folder = temporaryFolder();
    writeFileSync(join(folder, "site.json"), JSON.stringify({ members, tls, backups: folder }), { mode: 0o600 });
    return ["--site", join(folder, "site.json")];
  }

  test.for([
    ["a certificate that does not name the host", () => siteOf(files())],
    ["no certificate", () => siteOf(undefined)],
    ["files of certificates that this machine lacks", () => siteOf({ ...files(), key: "/nonexistent/key.pem" })],
    [
      "a certificate of another authority",
      () => siteOf({ ...files(), certificate: pki.stranger.cert, key: pki.stranger.key, verifyHost: false }),
    ],
    ["no port", () => siteOf(undefined, { remote: undefined })],
  ] as const)("are backed up, compared and written to with %s", async ([_name, make]) => {
    const site = make();
    const taken = await run("backup", "take", ...site);
    expect(taken, taken.err).toMatchObject({ code: 0 });
    expect(await run("backup", "verify", "--live", ...site)).toMatchObject({ code: 0 });
    expect((await run("doctor", "--probe", ...site)).out).toContain("test write committed");
  });

  test.for([
    ["a certificate that does not name the host", files],
    ["no certificate", () => undefined],
  ] as [string, () => object | undefined][])("may be restarted with %s", async ([_name, tls]) => {
    const commands = { stop: [["false"]], start: [["false"]] };
    const { code, out } = await run("restart", "--dry-run", ...siteOf(tls(), commands));
    expect(code, out).toBe(0);
  });

  test("are read in their containers, if the tools run there", async () => {
    const [enter, calls] = [join(temporaryFolder(), "enter"), join(temporaryFolder(), "calls")];
    writeFileSync(enter, `#!/bin/sh\necho "$1" >>${calls}\nexec "$@"\n`, { mode: 0o700 });
    expect(await run("backup", "take", ...siteOf(undefined, { toolPrefix: [enter] }))).toMatchObject({ code: 0 });
    expect(readFileSync(calls, "utf8")).toMatch(/^sh$/m);
  });

  test("are read at a port that works, without their sockets", async () => {
    const site = siteOf({ ...files(), verifyHost: false }, { socket: "/nonexistent/db.sock" });
    expect(await run("backup", "take", ...site)).toMatchObject({ code: 0 });
  });

  test("if neither way works, both reasons are named and nothing is written", async () => {
    const site = siteOf(files(), { socket: "/nonexistent/db.sock" });
    const { code, err } = await run("backup", "take", ...site);
    expect(code).toBe(3);
    expect(err).toMatch(/verifyHost.*Unix\s+socket.*\/nonexistent\/db.sock/s);
    expect(readdirSync(join(site[1] ?? "", ".."))).toEqual(["site.json"]);
  });

  test("the member that ovnha runs on is read at its socket too", async () => {
    const { unix, ssl } = cluster.member(0);
    const nb = { remote: ssl, socket: unix.slice("unix:".length) };
    const alone = (address?: string): string[] =>
      siteOf(files(), { socket: "/nonexistent/db.sock" }, (index) =>
        index > 0 ? {} : { ssh: undefined, address, nb },
      );
    expect(await run("backup", "take", "--accept", "disconnected", ...alone("127.0.0.1"))).toMatchObject({ code: 0 });
    // Without a Raft address, the port may be forwarded from another cluster.
    expect(await run("backup", "take", "--accept", "disconnected", ...alone())).toMatchObject({ code: 3 });
  });
});
