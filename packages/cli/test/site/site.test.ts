/** Which cluster a command is about. */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { siteArguments } from "../../src/site/site.ts";
import { fakeTerminal, parsed, run, runWith } from "../support/terminal.ts";
import { resolveSite } from "../../src/site/site.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-site-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const put = (name: string, text: string | Uint8Array): string => {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
};
const GOOD = put("good.yaml", "members: [{ name: a, nb: tcp:127.0.0.1:1, sb: false }]");

/** Commands that ask a cluster, each with arguments that it accepts. */
const COMMANDS: readonly (readonly string[])[] = [
  ["status"],
  ["watch"],
  ["doctor"],
  ["gate"],
  ["runbook"],
  ["metrics"],
  ["restart"],
  ["kick", "nb", "abcd"],
  ["leave", "nb", "a"],
  ["timer", "nb", "2s"],
  ["recover"],
  ["replace", "a"],
  ["backup", "take", "--into", folder],
];

async function refused(args: readonly string[], ...words: readonly string[]): Promise<void> {
  const { code, out, err } = await run(...args);
  expect({ args, code, out }).toEqual({ args, code: 64, out: "" });
  for (const word of words) expect(err).toContain(word);
  expect(err).not.toContain("bug in ovnha");
}

describe("the site", () => {
  const source = async (flags: Parameters<typeof resolveSite>[0], environment: Record<string, string> = {}) =>
    (await resolveSite(flags, fakeTerminal({ environment }))).source;

  test("is that of --site, then of the addresses, then of the first site file", async () => {
    const config = join(folder, "config");
    mkdirSync(join(config, "ovnha"), { recursive: true });
    writeFileSync(join(config, "ovnha", "site.yaml"), readFileSync(GOOD));
    const environment = { XDG_CONFIG_HOME: config, OVN_NB_DB: "tcp:10.0.0.1:6641" };
    expect(await source({ site: GOOD }, { OVNHA_SITE: "/nonexistent" })).toBe(GOOD);
    expect(await source({}, { OVNHA_SITE: GOOD })).toBe(GOOD);
    expect(await source({}, environment)).toBe(join(config, "ovnha", "site.yaml"));
    const { members } = await resolveSite(
      { nb: "tcp:10.0.0.1:6641,tcp:10.0.0.2:6641", sb: "tcp:10.0.0.2:6642" },
      fakeTerminal({ environment }),
    );
    expect(members.map(({ name, serves }) => [name, serves])).toEqual([
      ["10.0.0.1", ["nb"]],
      ["10.0.0.2", ["nb", "sb"]],
    ]);
  });

  test("uses the certificates of the site file for client addresses with ssl:", async () => {
    const tls = put("tls.yaml", "members: [{ name: a, address: 10.0.0.1 }]\ntls: { ca: /ca.pem, serverName: ovn }");
    const terminal = fakeTerminal({ environment: { OVNHA_SITE: tls } });
    expect((await resolveSite({ nb: "ssl:10.0.0.9:6641" }, terminal)).tls).toMatchObject({ serverName: "ovn" });
    expect((await resolveSite({ nb: "tcp:10.0.0.9:6641" }, terminal)).tls).toBeUndefined();
  });

  test("is named again in a suggested command, as a shell reads it", () => {
    expect(siteArguments({})).toBe("");
    expect(siteArguments({ site: "/etc/my site.yaml" })).toBe(" --site '/etc/my site.yaml'");
    expect(siteArguments({ nb: "tcp:[::1]:6641,tcp:10.0.0.2:6641" })).toBe(" --nb tcp:[::1]:6641,tcp:10.0.0.2:6641");
  });
});

describe("a command that asks a cluster", () => {
  test.each(COMMANDS.map((words) => [words]))("%j says what is wrong with the site file", async (words) => {
    const binary = put("binary.yaml", Uint8Array.of(0x1f, 0x8b, 0x08, 0x00));
    await refused([...words, "--site", join(folder, "absent.yaml")], "absent.yaml does not exist", "ovnha init");
    await refused([...words, "--site", folder], `${folder} is a directory`);
    await refused([...words, "--site", binary], "binary.yaml:1:4: found a NUL character");
    await refused([...words, "--site", put("empty.yaml", "members: []")], "empty.yaml:1:10: ", "at least one member");
  });

  test("refuses a site file that another user could have written, because it can name commands", async () => {
    const open = put("open.yaml", "members: [{ name: a, nb: tcp:127.0.0.1:1 }]");
    chmodSync(open, 0o646);
    await refused(["status", "--site", open], "open.yaml", "0646", "chmod go-w");
  });

  // Only root can give a file away.
  test.runIf(process.getuid?.() === 0)("refuses a site file of another user", async () => {
    const foreign = put("foreign.yaml", "members: [{ name: a, nb: tcp:127.0.0.1:1 }]");
    chownSync(foreign, 12345, 0);
    await refused(["status", "--site", foreign], "foreign.yaml", "12345");
  });

  test.each([
    [["status", "--site", GOOD, "--nb", "tcp:10.0.0.1:6641"], "--site cannot be combined with --nb"],
    [["status", "--nb", "10.0.0.1"], "10.0.0.1"],
    [["status", "--site", GOOD, "--db", "sb"], "OVN_Southbound"],
    [["watch", "--site", GOOD, "--interval", "x"], "Expected a duration"],
    [["gate", "b", "--site", GOOD], "no member is named b in "],
    [["gate", "a", "--site", GOOD, "--settle", "0"], "Expected a duration"],
    [["gate", "a", "ls", "--site", GOOD], "ovnha gate a -- ls"],
    [["restart", "b", "--site", GOOD], "no member is named b in "],
    [["kick", "sb", "a", "--site", GOOD], "database sb. Choose from: OVN_Northbound"],
    [["leave", "nb", "status", "--site", GOOD], "no member is named status"],
    [["timer", "nb", "2000", "--site", GOOD], "Expected a duration"],
    [["recover", "--stopped", "b", "--site", GOOD], "no member is named b"],
    [["runbook", "--stopped", "b", "--site", GOOD], "no member is named b"],
    [["doctor", "--samples", "0", "--site", GOOD], "Expected a whole number"],
    [["metrics", "--listen", "9476", "--site", GOOD], "--listen 9476: expected [HOST]:PORT"],
    [["metrics", "--listen", ":99999", "--site", GOOD], "--listen :99999: expected [HOST]:PORT"],
    [["metrics", "--listen", "192.0.2.1:0", "--site", GOOD], "not an address of this machine"],
  ])("%j is wrong usage", (args, words) => refused(args, words));

  test("reports what is wrong with the file of --history", async () => {
    const doctor = ["doctor", "--samples", "1", "--site", GOOD];
    const history = (name: string, text: string): string[] => [...doctor, "--history", put(name, text)];
    await refused(history("h1.json", ""), "h1.json is not valid JSON", "another file to --history");
    await refused(history("h2.json", '{"version":1,"databases":null}'), "history file (invalid value at databases)");
    await refused(history("h3.json", '{"version":1,"databases":{"OVN_Northbound":{}}}'), "at databases.OVN_Northbound");
    await refused(history("h4.json", '{"version":2}'), "format version 2");
    await refused([...doctor, "--history", folder], `${folder} is a directory`);
  });

  test("does not know the answer if no member answers, and says what to do", async () => {
    const { code, out } = await run("status", "--site", GOOD);
    expect(code).toBe(3);
    expect(out).toMatch(/^Unknown: .*\n\nOVN_Northbound {2}unknown/);
    expect(out).toMatch(/\nWhat to do:\n {2}ovnha doctor --site \S+good\.yaml\n$/);
  });
});

describe("ovnha init", () => {
  test("writes a site file from client addresses, which status accepts, and overwrites none", async () => {
    const path = join(folder, "new", "site.yaml");
    const init = ["init", path, "--nb", "tcp:127.0.0.1:1"];
    const { code, out } = await run(...init);
    expect({ code, out }).toMatchObject({ code: 0, out: expect.stringContaining(`ovnha status --site ${path}`) });
    expect(out).toContain("Add any other members");
    expect(statSync(path).mode & 0o777).toBe(0o640);
    expect((await run("status", "--site", path)).code).toBe(3);
    expect(await run(...init)).toMatchObject({
      code: 64,
      err: expect.stringContaining("--force"),
    });
    const printed = await run(...init, "--print", "--json");
    expect(parsed(printed.out)).toMatchObject({ version: 1, site: readFileSync(path, "utf8") });
  });

  test("without a file name, writes where the other commands search", async () => {
    const environment = { XDG_CONFIG_HOME: join(folder, "home") };
    expect((await runWith({ environment }, "init", "--nb", "tcp:127.0.0.1:1")).code).toBe(0);
    expect(existsSync(join(folder, "home/ovnha/site.yaml"))).toBe(true);
    expect((await runWith({ environment }, "status")).out).toContain("OVN_Northbound");
  });
});
