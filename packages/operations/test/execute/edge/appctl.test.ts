import { createServer } from "node:net";
import { join } from "node:path";
import { type Runner, RunnerError } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { withAppctl } from "../../../src/survey/edge/appctl.ts";

const socket = join(temporaryFolder(), "ctl");
const server = createServer((connection) => {
  connection.once("data", (bytes) => {
    const { id, method, params } = JSON.parse(bytes.toString());
    const answer = method === "cluster/sid" ? { result: params[0], error: null } : { result: null, error: "no" };
    connection.end(method === "cluster/kick" ? "" : JSON.stringify({ id, ...answer }));
  });
}).listen(socket);
afterAll(() => void server.close());

const failing = (name: string, code: "NOT_FOUND" | "TIMED_OUT"): Runner =>
  withAppctl({ name, run: () => Promise.reject(new RunnerError(code, "planted")) });
const bare = failing("local", "NOT_FOUND");

test.each([
  [["--timeout=10", "-t", socket, "cluster/sid", "Lab"], { exitCode: 0, stdout: "Lab" }],
  [["-t", socket, "frobnicate"], { exitCode: 2, stderr: "no" }],
  [["-t", `${socket}.missing`, "exit"], { exitCode: 1, stderr: expect.stringContaining("ENOENT") }],
])("without ovs-appctl, command %# has the exit code of that program", async (args, result) => {
  expect(await bare.run("ovs-appctl", args)).toMatchObject(result);
});

test("a change without an answer has an unknown outcome", async () => {
  const kicking = bare.run("ovs-appctl", ["-t", socket, "cluster/kick", "Lab", "8a1f"]);
  await expect(kicking).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
});

test.each([
  ["another host", failing("ssh ovn1", "NOT_FOUND"), "ovs-appctl"],
  ["a command that may have run", failing("local", "TIMED_OUT"), "ovs-appctl"],
  ["another program", bare, "ovn-appctl"],
])("nothing is sent for %s", async (_what, runner, program) => {
  await expect(runner.run(program, ["-t", socket, "cluster/sid", "Lab"])).rejects.toThrow("planted");
});
