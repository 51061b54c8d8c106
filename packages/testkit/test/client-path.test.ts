/** The stand-ins for ovs-appctl and ovsdb-client answer as the real programs do. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { standInFolder } from "../src/client-path.ts";
import { type OvsdbCluster, startCluster } from "../src/index.ts";
import { openRecording } from "../src/recording.ts";
import { NOTES } from "./notes.ts";

const recorded = openRecording(new URL("fixtures/client-answers.json", import.meta.url));
const SELECT = JSON.stringify([
  "_Server",
  { op: "select", table: "Database", where: [["name", "==", "Notes"]], columns: ["model"] },
]);

let cluster: OvsdbCluster;
beforeAll(async () => {
  cluster = await startCluster({ schema: NOTES, members: 1 });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

/** Runs a program on the server in the folder DIR, and returns all that it does, except for the lines of its log. */
function answerOf(program: string, line: string): Promise<object> {
  const { dir } = cluster.member(0);
  const plain = (text: string): string => text.replaceAll(dir, "DIR").replace(/^.*\|(INFO|WARN)\|.*\n/gm, "");
  return new Promise((resolve) => {
    execFile(program, line.replaceAll("DIR", dir).split(" "), (error, out, err) =>
      resolve({ end: error?.signal ?? error?.code ?? 0, out: plain(out), err: plain(err) }),
    );
  });
}

async function expectSame(program: string, line: string): Promise<void> {
  const real = await recorded(`${program} ${line}`, () => answerOf(program, line));
  expect(await answerOf(join(standInFolder(), program), line), line).toEqual(real);
}

test("ovs-appctl: an answer, a refusal, no socket, and a frozen server", async () => {
  await expectSame("ovs-appctl", "-t DIR/ctl --timeout=60 ovsdb-server/list-dbs");
  await expectSame("ovs-appctl", "-T 60 -t DIR/ctl cluster/status Nowhere");
  await expectSame("ovs-appctl", "-t DIR/none version");
  cluster.member(0).pause();
  await expectSame("ovs-appctl", "-t DIR/ctl --timeout=1 version").finally(() => cluster.member(0).resume());
});

test("ovsdb-client: a transaction, a query, the databases, and no socket", async () => {
  await expectSame("ovsdb-client", `--timeout=60 transact unix:DIR/db.sock ${SELECT}`);
  await expectSame("ovsdb-client", `query unix:DIR/db.sock ${SELECT} --no-leader-only`);
  await expectSame("ovsdb-client", "list-dbs unix:DIR/db.sock");
  await expectSame("ovsdb-client", `transact unix:DIR/none ${SELECT}`);
});
