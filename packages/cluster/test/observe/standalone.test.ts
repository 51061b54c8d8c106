import { expect, test } from "vitest";
import { readMarks, readWriteAnswer } from "../../src/observe/standalone.ts";
import { readSyncState } from "../../src/control/answers.ts";

const SOURCE = "tcp:10.0.0.1:6641";
const standby = (isReplicating: boolean): object => ({ isStandby: true, source: SOURCE, isReplicating });

test.each<[string, object | undefined]>([
  ["state: active\n", { isStandby: false }],
  [`state: backup\nreplicating: ${SOURCE}\ndatabase: DB\n`, standby(true)],
  [`state: backup\nconnecting: ${SOURCE}`, standby(false)],
  [`state: backup\nnot connected to ${SOURCE}`, standby(false)],
  [`state: backup\nReplication to (${SOURCE}) failed\n`, standby(false)],
  [`database: DB2\nstate: active\n\ndatabase: DB\nstate: backup\nreplicating: ${SOURCE}\n`, standby(true)],
  // Open vSwitch 3.5 names the database first.
  [`database: DB\nstate: backup\nreplicating: ${SOURCE}\n\n`, standby(true)],
  [`database: DB\nstate: backup\nconnecting: ${SOURCE}\n`, standby(false)],
  ["database: Other\nstate: active\n", undefined],
  ["", undefined],
])("sync-status %j", (text, expected) => {
  expect(readSyncState(text, "DB")).toEqual(expected);
});

test("an answer that is not understood shows no role and no rows", () => {
  for (const answer of [null, {}, [], [null], [{ error: "permission error" }, null], [{}, {}]]) {
    expect(readWriteAnswer(answer)).toBeUndefined();
    expect(readMarks("OVN_Northbound", answer)).toBeUndefined();
  }
});
