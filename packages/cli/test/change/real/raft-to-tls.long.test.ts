/** Follows "Move Raft to TLS" in the manual on real servers. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { makePki } from "@ovnha/testkit/pki";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")("a cluster moves to TLS one member at a time", { timeout: 600_000 }, async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  const run = async (command: string, exitCode: number, protocols?: string): Promise<string> => {
    const { code, output } = await ovnha(lab, [...command.split(" "), "--yes"]);
    expect(code, output).toBe(exitCode);
    if (protocols === undefined) return output;
    await lab.writeToAll();
    const statuses = await Promise.all(lab.servers("nb").map((server) => server.status()));
    expect(statuses.map((text) => /^Address: (\w+)/m.exec(text)?.[1]).join(" ")).toBe(protocols);
    return output;
  };
  writeFileSync(lab.path, readFileSync(lab.path, "utf8").replaceAll('"address": "tcp:', '"address": "ssl:'));
  expect((await ovnha(lab, ["doctor", "--json"])).output).toContain("not encrypted");
  expect(await run("replace m3 --accept still-alive", 1, "tcp tcp tcp")).toContain("--private-key");

  const { key, cert, ca } = (await makePki(join(lab.folder, "pki"))).server;
  for (const { host } of lab.servers("nb"))
    appendFileSync(join(host.home, "nb.conf"), `tls='-p ${key} -c ${cert} -C ${ca}'\n`);
  for (const server of lab.servers("nb")) {
    await server.service("restart");
    await lab.writeToAll();
  }
  await run("replace m3 --accept still-alive", 0, "tcp tcp ssl");
  await fault(lab, "wiped", "m2");
  await run("recover", 0, "tcp tcp ssl");
  await run("leave nb m2", 0);
  await run("join m2", 0, "tcp ssl ssl");
  await run("replace m1 --accept still-alive", 0, "ssl ssl ssl");
});
