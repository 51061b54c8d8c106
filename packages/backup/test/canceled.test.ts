/** Every call ends soon after its signal is aborted, long before its own limits. */
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { createStandalone } from "@ovnha/dbfile";
import type { Runner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { checkMember } from "../src/directories/edge/check-directories.ts";
import { remoteInspector } from "../src/directories/edge/inspector.ts";
import { checkDirectories, rehearse, takeBackup, verifyBackup } from "../src/index.ts";

const SCHEMA = { name: "OVN_Northbound", version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } };
const SITE = parseSite('{ "members": [{ "name": "a" }] }', "site.yaml");

describe("an aborted signal ends", () => {
  const folder = temporaryFolder();
  const source = join(folder, "source.db");
  /** Accepts connections and answers nothing. */
  const silent = createServer((socket) => socket.on("error", () => {}));
  let remote: string;
  beforeAll(async () => {
    silent.listen(0, "127.0.0.1");
    await once(silent, "listening");
    remote = `tcp:127.0.0.1:${(silent.address() as AddressInfo).port}`;
    await createStandalone({ path: source, schema: SCHEMA });
  });
  afterAll(() => {
    silent.close();
    removeFolder(folder);
  });

  const into = join(folder, "into");
  const calls: [string, (signal: AbortSignal) => Promise<unknown>][] = [
    ["a backup", (signal) => takeBackup({ into, databases: [{ database: "OVN_Northbound", remote }], signal })],
    ["a comparison with a live database", (signal) => verifyBackup(source, { live: { remote }, signal })],
  ];
  test.each(calls)("%s", async (_what, call) => {
    mkdirSync(into, { recursive: true });
    const abort = new AbortController();
    const connected = once(silent, "connection");
    const ended = call(abort.signal).catch((error: unknown) => error);
    await connected;
    abort.abort(new Error("enough"));
    expect(await ended).toMatchObject({ code: "ABORTED" });
  });

  test("a check of another host whose commands hang", async () => {
    const abort = new AbortController();
    const runner: Runner = {
      name: "hung",
      run: (_command, _args, options) =>
        new Promise((_resolve, reject) => {
          options?.signal?.addEventListener("abort", () => reject(new Error("canceled")));
          queueMicrotask(() => abort.abort(new Error("enough")));
        }),
    };
    const inspector = remoteInspector(runner, [], abort.signal);
    const [member] = SITE.members;
    await expect(checkMember(member!, inspector, { site: SITE, signal: abort.signal })).rejects.toThrow();
  });

  test("work on files", async () => {
    const signal = AbortSignal.abort(new Error("enough"));
    for (const call of [() => rehearse(source, { signal }), () => checkDirectories({ site: SITE, signal })])
      await expect(call()).rejects.toMatchObject({ code: "ABORTED" });
  });
});
