import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  createFile,
  dialRemote,
  freePort,
  ovsdbClient,
  OvsdbServer,
  type OvsdbServer as Server,
  ovsHas,
  rawCall,
  realOvs,
  removeFolder,
  runCommand,
  SCHEMAS,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "../src/index.ts";
import { clientPath, usePath } from "../src/client-path.ts";
import { makePki, type Pki } from "../src/pki.ts";
import { NOTES, put, told } from "./notes.ts";

describe("a standalone server", () => {
  let server: Server;
  beforeAll(async () => {
    server = await startStandalone({ schemas: [NOTES, SCHEMAS.northbound] });
  });
  afterAll(() => server?.[Symbol.asyncDispose]());

  test.skipIf(realOvs() === "skip")("serves its databases on a socket and a port", async () => {
    for (const remote of [server.unix, server.remote]) {
      expect(await rawCall(remote, "list_dbs", [])).toEqual(expect.arrayContaining(["Notes", "OVN_Northbound"]));
    }
    expect((await ovsdbClient(["list-dbs", server.remote])).split("\n")).toContain("Notes");
    expect(await server.appctl("version")).toContain("Open vSwitch");
    expect(server.log()).toContain("ovsdb-server");
  });

  test("keeps its rows over kill, restart and graceful exit, at the same address", async () => {
    const { remote } = server;
    await put(remote, "first");
    for (const end of [() => server.kill("SIGKILL"), () => server.kill("SIGTERM"), () => server.exitGracefully()]) {
      await end();
      expect(server.isRunning).toBe(false);
      await expect(rawCall(remote, "list_dbs", [])).rejects.toThrow();
      await server.start();
      expect(await told(remote)).toEqual(["first"]);
    }
    const socket = dialRemote(remote).on("error", () => {});
    await once(socket.resume(), "connect");
    await server.restart();
    await waitFor(() => socket.destroyed, { what: "the restart to end the connection" });
  });

  test("answers nothing while it is paused", async () => {
    server.pause();
    await expect(rawCall(server.remote, "list_dbs", [], 100)).rejects.toThrow("no reply within 100 ms");
    server.resume();
    expect(await rawCall(server.remote, "list_dbs", [])).toContain("Notes");
  });

  test.skipIf(realOvs() === "skip" || !ovsHas("2.16.0"))("has a relay", async () => {
    await using relay = await startStandalone({ relayOf: { database: "Notes", remotes: server.remote } });
    await waitFor(async () => (await told(relay.remote)).includes("first"), { what: "the relay to hold the rows" });
    await put(relay.remote, "through the relay");
    expect(await told(server.remote)).toContain("through the relay");
  });

  test("serves a file that exists, in the caller's folder, which stays", async () => {
    const dir = temporaryFolder();
    const file = join(dir, "mine.db");
    await createFile(file, SCHEMAS.northbound);
    {
      await using other = await startStandalone({ dir, databaseFiles: [file], listen: "unix" });
      expect(other.remote).toBe(other.unix);
      expect(await rawCall(other.unix, "list_dbs", [])).toContain("OVN_Northbound");
    }
    expect(existsSync(file)).toBe(true);
    removeFolder(dir);
  });

  test("is ended and its folder removed at the end of its scope, even while it is paused", async () => {
    const { dir, remote } = await (async () => {
      await using brief = await startStandalone({ schemas: [NOTES] });
      brief.pause();
      return { dir: brief.dir, remote: brief.remote };
    })();
    expect(existsSync(dir)).toBe(false);
    await expect(rawCall(remote, "list_dbs", [])).rejects.toThrow("ECONNREFUSED");
  });

  test("that cannot start says why at once", async () => {
    const wrong = startStandalone({ schemas: [NOTES], extraArgs: ["--no-such-option"], asProcess: true });
    await expect(wrong).rejects.toThrow("no-such-option");
    await expect(startStandalone({ asProcess: true })).rejects.toThrow("needs a database");
    await expect(startStandalone({ schemas: [{ name: "Bad" }] })).rejects.toThrow("tables");
  });

  test.skipIf(realOvs() === "skip")("runs on although this machine does not have one of its addresses", async () => {
    await using moved = await startStandalone({ schemas: [NOTES], remotes: ["ptcp:6641:192.0.2.1"] });
    expect(moved.log()).toContain("listen failed");
  });

  test("does not start on a port that somebody else has", async () => {
    const port = await freePort();
    const other = createServer().listen(port, "127.0.0.1");
    await waitFor(() => other.listening, { what: "the other to listen" });
    const dir = temporaryFolder();
    const databases = [join(dir, "system.db")] as const;
    await createFile(...databases, SCHEMAS.northbound);
    const spec = { dir, databases, listen: [`ptcp:${port}:127.0.0.1`], extraArgs: [], tls: undefined };
    const late = new OvsdbServer(spec);
    await expect(late.start()).rejects.toMatchObject({ code: "PORT_TAKEN" });
    expect(late.isRunning).toBe(false);
    other.close();
    removeFolder(dir);
  });
});

describe("certificates", () => {
  let dir: string;
  let pki: Pki;
  beforeAll(async () => {
    dir = temporaryFolder();
    pki = await makePki(dir);
  });
  afterAll(() => removeFolder(dir));

  test("the good ones pass, the expired and the stranger's do not", async () => {
    using _ = usePath(clientPath());
    await using server = await startStandalone({ schemas: [NOTES], listen: "ssl", tls: pki.server });
    expect(await ovsdbClient(["list-dbs", server.remote], { tls: pki.client })).toContain("Notes");
    for (const bad of [pki.expired, { ...pki.stranger, ca: pki.client.ca }]) {
      await expect(ovsdbClient(["list-dbs", server.remote], { tls: bad })).rejects.toThrow();
    }
    await expect(
      ovsdbClient(["list-dbs", server.remote], { tls: { ...pki.client, ca: pki.stranger.ca } }),
    ).rejects.toThrow();
  });

  test("carry the names that they should", async () => {
    const names = (cert: string) => runCommand("openssl", ["x509", "-in", cert, "-noout", "-ext", "subjectAltName"]);
    expect(await names(pki.server.cert)).toMatch(/IP Address:127\.0\.0\.1.*IP Address:0:0:0:0:0:0:0:1.*DNS:localhost/s);
    expect(await names(pki.wrongHost.cert)).not.toContain("localhost");
    const dates = await runCommand("openssl", ["x509", "-in", pki.expired.cert, "-noout", "-enddate"]);
    expect(dates).toContain("2021");
  });
});
