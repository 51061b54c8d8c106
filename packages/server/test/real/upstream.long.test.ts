/**
 * The test cases of Open vSwitch for transactions, triggers, monitors and locks, with our server in the place of theirs. They are
 * read from Debian's package openvswitch-source.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { type Json, parseJsonExact } from "@ovnha/client/core";
import { ovsVersion } from "@ovnha/testkit/environment";
import { temporaryFolder } from "@ovnha/testkit/processes";
import { rawCall } from "@ovnha/testkit/raw-client";
import { describe, expect, test } from "vitest";
import { startMember, startServer } from "../../src/index.ts";
import { createSession } from "../../src/session/session.ts";
import { sortedJson } from "../../src/value/json-text.ts";
import { Autotest } from "../support/autotest.ts";
import { messagesOf, OwnPeer } from "../support/peer.ts";

const ARCHIVE = "/usr/src/openvswitch/openvswitch.tar.gz";
/** With the number of cases in 3.1.0. */
const FILES = { "ovsdb-execution.at": 31, "ovsdb-trigger.at": 5, "ovsdb-monitor.at": 29, "ovsdb-lock.at": 3 };
const SHELL = join(import.meta.dirname, "../support/upstream.sh");

/** Prints what `test-ovsdb execute`, `execute-readonly` and `trigger` print. */
function testOvsdb([command, schema = "", ...requests]: readonly string[]): string {
  const { server } = new OwnPeer(parseJsonExact(schema));
  const session = createSession("test", command === "execute-readonly");
  const lines: string[] = [];
  let [nowMs, count] = [0, 0];
  for (const params of requests.map((text) => parseJsonExact(text) as Json[])) {
    const id = params[0] === "advance" ? undefined : count++;
    if (id === undefined) nowMs += params[1] as number;
    else server.receive(session, { id, method: "transact", params }, nowMs);
    server.transactions.wake(nowMs);
    if (session.pending.has(String(id))) lines.push(`t=${nowMs}: new trigger ${id}`);
    for (const reply of messagesOf(session)) {
      const head = `t=${nowMs}: trigger ${reply["id"]} (${reply["id"] === id ? "immediate" : "delayed"}): `;
      lines.push((command === "trigger" ? head : "") + sortedJson(reply["result"] ?? null));
    }
  }
  return `${lines.join("\n")}\n`;
}

/** Serves the file `db` on `socket`. Returns how to stop. */
async function serve(folder: string): Promise<() => PromiseLike<void>> {
  const options = { file: join(folder, "db"), listen: `punix:${folder}/socket` };
  if (readFileSync(options.file, "latin1").startsWith("OVSDB JSON")) {
    const server = await startServer(options);
    return () => server[Symbol.asyncDispose]();
  }
  const member = await startMember(options);
  return () => member.kill();
}

/** Returns the exit status and the output of a case. */
async function run(script: string, sources: string): Promise<unknown> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "case.sh"), `exec >report 2>&1\n. "${SHELL}"\n${script}`);
  const env = { ...process.env, srcdir: sources };
  const child = spawn("bash", ["case.sh"], { cwd: folder, env, stdio: ["ignore", "ignore", "ignore", "pipe"] });
  const exited = once(child, "exit");
  const channel = child.stdio[3] as Duplex;
  let stop: (() => PromiseLike<void>) | undefined;
  try {
    // Clients in the background keep the channel open after the script has ended.
    while (Buffer.isBuffer((await Promise.race([once(channel, "data"), exited]))[0])) {
      const words = readFileSync(join(folder, "request"), "utf8").split("\0").slice(0, -1);
      const isServer = words[0] === "start" || words[0] === "stop";
      if (words[0] === "start") stop = await serve(folder);
      if (words[0] === "stop") {
        // Requests that other clients have sent are answered before this one.
        await rawCall(`unix:${folder}/socket`, "echo", []);
        await stop?.();
      }
      writeFileSync(join(folder, "answer"), isServer ? "" : testOvsdb(words));
      channel.write("\n");
    }
  } finally {
    channel.destroy();
    child.kill();
    await stop?.();
  }
  return [(await exited)[0], readFileSync(join(folder, "report"), "utf8")];
}

if (!existsSync(ARCHIVE))
  test.runIf(process.env["OVNHA_REQUIRE_OVS"] === "1")("needs the Debian package openvswitch-source", () => {
    expect.fail(`${ARCHIVE} is missing; run: apt-get install openvswitch-source`);
  });
else {
  const sources = temporaryFolder();
  const wanted = [...Object.keys(FILES), "uuidfilt.py", "ovsdb-monitor-sort.py"].map(
    (name) => `openvswitch/tests/${name}`,
  );
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", sources, "--strip-components=2", ...wanted]);
  const autotest = new Autotest();
  describe.each(Object.entries(FILES))("%s", (file, count) => {
    const text = readFileSync(join(sources, file), "utf8");
    const cases = autotest.read(text);
    test("has all its cases", () => expect(cases.length).toBeGreaterThanOrEqual(count));
    // These cases run the real ovsdb-client.
    test.skipIf(text.includes("ovsdb-client") && ovsVersion() === undefined).each(cases)(
      "$title",
      async ({ script }) => {
        expect(await run(script, sources)).toEqual([0, ""]);
      },
    );
  });
}
