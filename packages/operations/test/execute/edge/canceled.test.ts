/** A wait for a host or a server ends when the signal is raised, long before its own limit. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import type { Runner } from "@ovnha/runner";
import { createStandalone } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { parseSite } from "@ovnha/cluster/internal";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { performAll } from "../../../src/execute/edge/actions.ts";
import { verify } from "../../../src/execute/edge/checks.ts";
import { listFolders } from "../../../src/execute/lock/edge/folder.ts";
import { makeJoining, makeMemberFiles } from "../../../src/execute/edge/content.ts";
import type { Context } from "../../../src/execute/edge/context.ts";
import { Host } from "@ovnha/backup/internal";
import { askServer, configuredServers } from "../../../src/survey/edge/servers.ts";
import { surveyRestore } from "../../../src/index.ts";
import { HERE } from "@ovnha/cluster/internal/core";
import type { ServerRef } from "../../../src/plan/step.ts";
import { makeSite } from "../../support/scene.ts";

const SCHEMA = { name: "OVN_Northbound", version: "1.0.0", tables: { T: { columns: { n: { type: "integer" } } } } };

describe("a signal ends", () => {
  const folder = temporaryFolder();
  const source = join(folder, "source.db");
  /** Takes connections and says nothing. */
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

  /** A host whose commands never end by themselves; `asked` resolves at the first. */
  function hung(): { readonly runner: Runner; readonly asked: Promise<unknown> } {
    let tell = (_command: unknown): void => {};
    const asked = new Promise((resolve) => {
      tell = resolve;
    });
    const run: Runner["run"] = (command, _args, options) => {
      tell(command);
      return new Promise((_resolve, reject) => {
        const give = (): void => reject(new Error("canceled"));
        if (options?.signal?.aborted === true) give();
        options?.signal?.addEventListener("abort", give);
      });
    };
    return { runner: { name: "hung", run }, asked };
  }

  const ref = (at: string): ServerRef => ({
    member: at,
    databaseName: "OVN_Northbound",
    remotes: [at === HERE ? remote : "unix:/nowhere.sock"],
    control: "/nowhere.ctl",
    toolPrefix: [],
  });

  function contextOf(runner: Runner, signal: AbortSignal): Context {
    const host = new Host("a", runner, signal);
    const here = new Host(HERE, runner, signal);
    const at = (name: string): Host => (name === HERE ? here : host);
    return {
      signal,
      site: parseSite("members: [{ name: a }]", "site.yaml"),
      freshBackup: undefined,
      host: at,
      tools: at,
      tls: undefined,
      fact: () => "",
    };
  }

  type Wait = (runner: Runner, signal: AbortSignal) => Promise<unknown>;
  const action = <T>(fields: T): never => fields as never;
  const waits: [string, Wait][] = [
    [
      "a question to a server, asked at its host",
      (runner, signal) => askServer(new Host("a", runner, signal), ref("a")),
    ],
    ["cluster/status", (runner, signal) => configuredServers(new Host("a", runner, signal), ref("a"))],
    [
      "a check",
      (runner, signal) => verify({ kind: "connected", server: ref("a"), cid: undefined }, contextOf(runner, signal)),
    ],
    ["a check of silence", (runner, signal) => verify({ kind: "silent", server: ref("a") }, contextOf(runner, signal))],
    [
      "a check of all",
      (runner, signal) =>
        verify({ kind: "together", servers: [ref("a"), ref("a")], cid: undefined }, contextOf(runner, signal)),
    ],
    [
      "a command",
      (runner, signal) =>
        performAll([action({ kind: "run", at: "a", command: ["stop"], timeoutMs: 60_000 })], contextOf(runner, signal)),
    ],
    [
      "a file that is fetched",
      (runner, signal) =>
        performAll([action({ kind: "fetch", at: "a", from: "/x", to: join(folder, "to") })], contextOf(runner, signal)),
    ],
    ["a claim", (runner, signal) => listFolders(makeSite(undefined, ["a"]), { runners: { a: runner }, signal })],
    [
      "a survey",
      (runner, signal) => {
        const options = { runners: { a: runner }, databases: ["nb"] as const, workFolder: folder, signal };
        return surveyRestore(makeSite(undefined, ["a"]), options);
      },
    ],
  ];

  test.each(waits)("%s", async (_what, wait) => {
    const { runner, asked } = hung();
    const abort = new AbortController();
    const ended = wait(runner, abort.signal).then(
      (value) => `it gave ${JSON.stringify(value)}`,
      (error: unknown) => error,
    );
    await asked;
    abort.abort(new Error("enough"));
    expect(await ended).toBeInstanceOf(Error);
  });

  test("a question to a server, asked from here", async () => {
    const abort = new AbortController();
    const connected = once(silent, "connection");
    const ended = askServer(new Host(HERE, hung().runner, abort.signal), ref(HERE)).catch((error: unknown) => error);
    await connected;
    abort.abort(new Error("enough"));
    expect(await ended).toBeInstanceOf(Error);
  });

  test("what works on files, at its next look", async () => {
    const signal = AbortSignal.abort(new Error("enough"));
    const [to, ids] = [join(folder, "made.db"), { cid: "", sid: "", address: "tcp:127.0.0.1:1", database: "nb" }];
    writeFileSync(join(folder, "other"), "x");
    const jobs: (() => Promise<unknown>)[] = [
      () => makeMemberFiles([action({ kind: "create-cluster", from: source, to, member: "a", ...ids })], signal),
      () =>
        makeJoining(action({ kind: "join-cluster", to, member: "a", remotes: ["tcp:127.0.0.1:2"], ...ids }), signal),
      () => createStandalone({ path: to, schema: SCHEMA, rows: [], signal }),
    ];
    for (const job of jobs) await expect(job()).rejects.toBeInstanceOf(Error);
  });
});
