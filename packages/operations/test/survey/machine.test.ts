/** The script that shows a member's machine, run on this one. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { dirname, join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { MACHINE_SCRIPT, parseMachine } from "../../src/survey/machine.ts";
import { hasAddress } from "../../src/survey/server.ts";

const ask = (...files: string[]) =>
  parseMachine(execFileSync("sh", ["-c", MACHINE_SCRIPT, "ovnha", ...files], { encoding: "utf8" }));

test.runIf(process.platform === "linux")("two paths to one file have one place, and plans' files are found", () => {
  const top = temporaryFolder();
  const folder = join(top, "it's $(a) folder");
  const make = (path: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), "12345");
  };
  for (const path of [
    "0000aaaa/old/nb.db",
    "0000bbbb/ready/nb.db",
    "0000bbbb/ready/sb.db",
    "0000cccc/other/nb.db",
    "not-hex!/old/nb.db",
  ])
    make(`ovnha-restore-${path}`);
  make(".ovnha-plan.0000aaaa");
  symlinkSync("/etc/passwd", join(folder, "ovnha-restore-0000aaaa/old/sb.db"));
  symlinkSync(folder, join(top, "link"));
  const files = [join(folder, "nb.db"), join(top, "link/nb.db"), join(folder, "sb.db"), join(top, "missing/nb.db")];
  const { folders } = ask(...files);
  const [nb, linked, sb, missing] = files.map((file) => folders.get(file));
  expect(nb?.place).toEqual(expect.any(String));
  expect([linked?.place === nb?.place, sb?.place === nb?.place, missing?.place]).toEqual([true, false, undefined]);
  expect(nb?.aside.map(({ plan, state, sizeBytes }) => `${plan} ${state} ${sizeBytes}`)).toEqual([
    "0000aaaa old 5",
    "0000bbbb ready 5",
  ]);
  expect(sb?.aside.map(({ state }) => state)).toEqual(["ready"]);
  expect([nb?.hasRecords, missing?.hasRecords]).toEqual([true, false]);
});

test.runIf(process.platform === "linux")(
  "a host has the addresses of its interfaces, in any spelling, and no others",
  () => {
    const { ipAddresses } = ask();
    const hosts = {
      members: [{ name: "a", where: "", reachable: true, missingTools: [], databases: {}, ipAddresses } as const],
    };
    const own = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
    expect(own.length).toBeGreaterThan(0);
    for (const { address } of own) expect(hasAddress(hosts, "a", `tcp:[${address}]:6643`), address).toBe(true);
    const others = ["tcp:203.0.113.9:6643", "ssl:[2001:db8::9]:6643", "tcp:ovn1.example:6643"];
    expect(others.map((address) => hasAddress(hosts, "a", address))).toEqual([false, false, undefined]);
  },
);
