/** Real servers for an operator who reaches none of their ports. The stand-in for kubectl runs each command on this machine. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { dialerOf, parseSite } from "@ovnha/cluster/internal";
import { clientRemote } from "@ovnha/cluster/internal/core";
import { openSession } from "@ovnha/client";
import { freePort, ovsdbTransact } from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { run } from "../../support/terminal.ts";

const whereIs = (program: string): string =>
  spawnSync("sh", ["-c", 'command -v "$0"', program], { encoding: "utf8" }).stdout.trim();
const PYTHON =
  spawnSync("python3", ["-c", "import sys; print(sys.executable)"], { encoding: "utf8" }).stdout?.trim() ?? "";

describe.skipIf(process.platform !== "linux" || whereIs("perl") === "")("servers in pods", () => {
  let both: OvnClusters;
  let path: Disposable;
  let closed: number;
  beforeAll(async () => {
    both = await startOvnClusters({ asProcesses: true });
    // A probe needs a row to write to.
    await ovsdbTransact(both.nb.member(0).remote, "OVN_Northbound", [
      { op: "insert", table: "Logical_Switch", row: {} },
    ]);
    await ovsdbTransact(both.sb.member(0).remote, "OVN_Southbound", [
      { op: "insert", table: "Chassis_Private", row: {} },
    ]);
    path = usePath(clientPath());
    closed = await freePort();
  });
  afterAll(async () => {
    path?.[Symbol.dispose]();
    await both?.[Symbol.asyncDispose]();
  });

  /** Writes a site file. `before` is a line of the stand-in, and `remote` what the file says about the port of a server. */
  function siteWith(
    name: string,
    before: string,
    remote: (index: number, key: "nb" | "sb") => object,
    more = {},
  ): string {
    const kubectl = join(both.nb.dir, `kubectl-${name}`);
    writeFileSync(kubectl, `#!/bin/sh\n${before}\nwhile [ "$1" != -- ]; do shift; done\nshift\nexec "$@"\n`, {
      mode: 0o700,
    });
    const members = [0, 1, 2].map((index) => {
      const server = (key: "nb" | "sb"): object => {
        const { dir, unix } = both[key].member(index);
        return {
          socket: unix.slice("unix:".length),
          control: join(dir, "ctl"),
          file: both[key].file(index),
          ...remote(index, key),
        };
      };
      return { name: `node${index}`, nb: server("nb"), sb: server("sb"), pod: { pod: `pod${index}`, kubectl } };
    });
    const file = join(both.nb.dir, `${name}.json`);
    writeFileSync(file, JSON.stringify({ members, ...more }), { mode: 0o600 });
    return file;
  }
  const refused = (scheme: string) => (index: number, key: string) => ({
    remote: `${scheme}:127.0.${key === "nb" ? 1 : 2}.${index + 1}:${closed}`,
  });

  it.each([
    ["closed-ports", refused("tcp"), {}],
    ["tls-without-key", refused("ssl"), { tls: {} }],
    ["no-addresses", () => ({}), { tls: {} }],
  ])(
    "are observed, written to and backed up: %s",
    async (name, remote, more) => {
      const site = ["--site", siteWith(name, "", remote, more)];
      const into = join(both.nb.dir, name);
      const doctor = await run("doctor", "--probe", "--content", ...site);
      expect(doctor.code, doctor.out).toBe(0);
      expect(doctor.out.match(/test write committed|between members: equal/g), doctor.out).toHaveLength(4);
      mkdirSync(into);
      expect(await run("backup", "take", "--into", into, ...site)).toMatchObject({ code: 0 });
      const backups = readdirSync(into).filter((file) => file.endsWith(".db"));
      expect(backups).toHaveLength(2);
      expect(await run("backup", "verify", join(into, backups[0] ?? ""), "--live", ...site)).toMatchObject({ code: 0 });
    },
    60_000,
  );

  it("are backed up at their ports by a user who may not enter pods", async () => {
    const open = (index: number, key: "nb" | "sb"): object => ({ remote: both[key].member(index).remote });
    const site = siteWith("forbidden", "echo Forbidden >&2; exit 1", open);
    const into = join(both.nb.dir, "direct");
    mkdirSync(into);
    expect(await run("backup", "take", "--into", into, "--site", site)).toMatchObject({ code: 0 });
  });

  it.for([
    ["perl", whereIs("perl")],
    ["python3", PYTHON],
    ["nothing", "/bin/sh"],
  ] as const)("carry large messages in an image with %s", async ([tool, program], { skip }) => {
    if (program === "") skip();
    const image = join(both.nb.dir, `image-${tool}`);
    mkdirSync(image);
    for (const [name, target] of [
      ["sh", "/bin/sh"],
      [tool, program],
    ] as const)
      symlinkSync(target, join(image, name));
    const site = parseSite(
      readFileSync(
        siteWith(tool, `PATH=${image}`, () => ({})),
        "utf8",
      ),
      "site.json",
    );
    await using session = openSession(
      site.members.map((member) => clientRemote(member, "nb")),
      { transport: dialerOf(site), connectMs: 30_000 },
    );
    const large = ["ü".repeat(2_000_000)];
    if (tool === "nothing")
      await expect(session.ready()).rejects.toMatchObject({
        message: expect.stringContaining("neither perl nor python3"),
      });
    else expect(await session.call("echo", large)).toEqual(large);
  });
});
