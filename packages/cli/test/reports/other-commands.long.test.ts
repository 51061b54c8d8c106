/** On real servers, `ovnha doctor` names what other commands have found, and stops naming it after the remedy. */
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { checkDirectories } from "@ovnha/backup";
import { readSite, siteOfRemotes } from "@ovnha/cluster";
import { adviseNextStep, type Examination, examine, SiteMemory, stateFolder } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, type LoopbackServer, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { ctl, logs, startOvn } from "./support.ts";

const examined = async (lab: Loopback): Promise<Examination> => examine(await readSite(lab.path));
const noticeOf = async (lab: Loopback, wanted: string) =>
  (await examined(lab)).notices.find(({ code }) => code === wanted);

async function startWithTls(): Promise<Loopback> {
  const lab = await startLoopback({ databases: ["nb"], tls: true });
  onTestFinished(() => lab[Symbol.asyncDispose]());
  return lab;
}

describe.skipIf(realOvs() === "skip")("doctor", { timeout: 240_000 }, () => {
  test("repeats a backup's loss until it is accepted, and a warning of the directory check until it is fixed", async () => {
    const lab = await startOvn(["nb"]);
    const backups = join(lab.folder, "taken");
    mkdirSync(backups);
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    const each = (count: number, words: (index: number) => string): string[] =>
      Array.from({ length: count }, (_, index) => `-- ${words(index)}`.split(" ")).flat();
    await ctl(
      lab,
      "nb",
      "ls-add",
      "s",
      ...each(60, (at) => `lsp-add s p${at}`),
      ...each(20, (at) => `acl-add s to-lport ${at} ip drop`),
    );
    expect((await ovnha(lab, ["backup", "take"])).code).toBe(0);
    await ctl(lab, "nb", "acl-del", "s");
    expect((await ovnha(lab, ["backup", "take"])).code).toBe(1);

    const failed = await noticeOf(lab, "backup-failed");
    expect(failed).toMatchObject({ severity: "warning", text: expect.stringContaining("ACL has 0 rows") });
    const path = /ovnha backup verify (\S+)/.exec(failed?.remedy ?? "")?.[1] ?? "";
    expect((await ovnha(lab, ["backup", "verify", path, "--accept", "rows-lost"])).code).toBe(0);
    expect(await noticeOf(lab, "backup-failed")).toBeUndefined();

    // Inside a private temporary directory, the site would count as a sandbox.
    chmodSync(lab.folder, 0o755);
    const directory = dirname(lab.server("m2").file);
    chmodSync(directory, 0o777);
    const { findings } = await checkDirectories({ site: await readSite(lab.path), member: "m2" });
    const { message = "missing" } = findings.find((one) => one.code === "MODE" && one.path === directory) ?? {};
    expect((await noticeOf(lab, "directory-unfit"))?.text).toContain(message);
    chmodSync(directory, 0o750);
    expect((await noticeOf(lab, "directory-unfit"))?.text ?? "").not.toContain(message);
  });

  test("checks the services beside a warning, and repeats an unlisted server", async () => {
    const lab = await startOvn(["nb"]);
    const server = lab.server("m2");
    symlinkSync(`${server.run}.ctl`, join(dirname(server.run), "ovnsb_db.ctl"));
    const site = await readSite(lab.path);
    const memory = new SiteMemory(site, stateFolder(site, lab.environment));
    await memory.recordDecision({
      atMs: Date.now() - 3_600_000,
      state: "idle",
      text: "",
      actionsToday: 0,
      actionsPerDay: 6,
    });

    const { notices, lostProtection } = JSON.parse((await ovnha(lab, ["doctor", "--json"])).output);
    expect(notices).toMatchObject([
      { code: "keeper-silent", severity: "warning" },
      { code: "restart-unsafe", text: expect.stringContaining("m2 also has a server") },
    ]);
    expect(lostProtection).toMatchObject([{ name: "keeper", state: "failing" }]);
  });

  test("names a wrong key path until the server has its key again", async () => {
    const lab = await startWithTls();
    const server = lab.server("m3");
    const path = join(server.host.home, "nb.conf");
    const options = readFileSync(path, "utf8");
    writeFileSync(path, options.replace(lab.pki?.server.key ?? "", join(lab.folder, "absent.pem")));
    await server.service("restart");
    await logs(server.log, /must be configured/, 4);
    const { causes } = await examined(lab);
    expect(causes.filter(({ weight }) => weight !== "info")).toMatchObject([
      { finding: { code: "tls-key-unusable", members: ["m3"] } },
    ]);

    writeFileSync(path, options);
    await server.service("restart");
    await lab.writeToAll();
    await waitFor(async () => (await examined(lab)).health === "ok", { what: "all links", deadlineMs: 60_000 });
    expect((await examined(lab)).causes.map(({ finding }) => finding.code)).toEqual([]);
  });

  test("with only client addresses, tries the other protocol, and says what it has not checked", async () => {
    const lab = await startWithTls();
    const siteOf = (remoteOf: (server: LoopbackServer) => string) =>
      siteOfRemotes(lab.servers("nb").map(remoteOf).join(), undefined);
    for (const site of [
      siteOf(({ siteRemote }) => siteRemote.replace("ssl:", "tcp:")),
      siteOf(({ remote }) => remote.replace("tcp:", "ssl:")),
    ]) {
      const { causes, nextStep } = await adviseNextStep(site, await examine(site));
      expect([causes.map(({ finding }) => finding.code), nextStep]).toEqual([["wrong-protocol"], undefined]);
    }
    const { unchecked = [] } = await examine(siteOf(({ remote }) => remote));
    expect(unchecked.map(({ what }) => what)).toEqual(["status", "log", "file"]);
  });
});
