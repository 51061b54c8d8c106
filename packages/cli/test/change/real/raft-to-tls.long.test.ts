/** Follows "Move Raft to TLS" in the manual on real servers. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { makePki } from "@ovnha/testkit/pki";
import { expect, test } from "vitest";
import { doctor } from "../../reports/support.ts";
import { expectRun, expectTranslation, expectWritesKept, startInUse, startWriter } from "./under-load.ts";

test.skipIf(realOvs() === "skip")("the procedure loses no write on a site in use", { timeout: 600_000 }, async () => {
  const lab = await startInUse();
  const writers = lab.servers("nb").map((server) => startWriter(server, server.host.name));
  const servers = lab.keys.flatMap((key) => lab.servers(key));
  const edit = (path: string, from: RegExp, to: string): void =>
    writeFileSync(path, readFileSync(path, "utf8").replace(from, to));
  const startOptions = servers.map(({ host, key }) => join(host.home, `${key}.conf`));

  const { key, cert, ca } = (await makePki(join(lab.folder, "pki"))).server;
  for (const path of startOptions) appendFileSync(path, `tls='-p ${key} -c ${cert} -C ${ca}'\n`);
  await expectRun(lab, "restart --yes", 0);
  for (const path of startOptions) edit(path, /='tcp:/g, "='ssl:");
  edit(lab.path, /"address": "tcp:/g, '"address": "ssl:');
  for (const member of lab.members) {
    await expectRun(lab, `replace ${member} --accept still-alive --yes`, 0);
    const { said } = await doctor(lab);
    expect(said.includes("mixed-protocols"), said).toBe(member !== "m3");
  }

  for (const server of servers) expect(await server.status()).not.toContain("tcp:");
  await expectTranslation(lab, "encrypted");
  await expectWritesKept(lab, writers);
});

test.skipIf(realOvs() === "skip")(
  "only a requested replacement or join moves a member to TLS",
  { timeout: 600_000 },
  async () => {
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

    const { server: valid, expired: other } = await makePki(join(lab.folder, "pki"));
    const restartWithKey = async (member: string, key: string): Promise<void> => {
      const server = lab.server(member);
      appendFileSync(join(server.host.home, "nb.conf"), `tls='-p ${key} -c ${valid.cert} -C ${valid.ca}'\n`);
      await server.service("restart");
      await lab.writeToAll();
    };
    for (const member of lab.members) await restartWithKey(member, member === "m3" ? other.key : valid.key);
    expect(await run("replace m3 --accept still-alive", 1, "tcp tcp tcp")).toContain("SSL_use_PrivateKey_file");
    await restartWithKey("m3", valid.key);
    await run("replace m3 --accept still-alive", 0, "tcp tcp ssl");
    await fault(lab, "wiped", "m2");
    await run("recover", 0, "tcp tcp ssl");
    await run("leave nb m2", 0);
    expect(await run("join m2", 0, "tcp ssl ssl")).toMatch(/Done\..*ovnha\s+protect/s);
    await run("replace m1 --accept still-alive", 0, "ssl ssl ssl");
  },
);
