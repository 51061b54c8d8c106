/** The parser of remotes and the check of Raft addresses agree with each other, and with the real programs. */
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { filesTls, openSession, type TlsSource } from "@ovnha/client";
import { formatEndpoint, parseEndpoint } from "@ovnha/client/core";
import { addressFault } from "@ovnha/raft/internal";
import { freePort, realOvs, removeFolder, SCHEMAS, startStandalone, temporaryFolder } from "@ovnha/testkit";
import * as fc from "fast-check";
import { afterAll, describe, expect, test, vi } from "vitest";
import { comparable, hostOf, listenerOf } from "../src/address.ts";
import { tlsOf } from "../src/reach/edge/access.ts";
import { parseSite } from "../src/site/parse.ts";

const folder = temporaryFolder();
afterAll(() => {
  vi.unstubAllEnvs();
  removeFolder(folder);
});

const has = (program: string): boolean => realOvs() === "present" && spawnSync(program, ["--version"]).status === 0;
const succeeds = (program: string, ...args: string[]): Promise<boolean> =>
  promisify(execFile)(program, args, { cwd: folder }).then(
    () => true,
    () => false,
  );
const perhapsBracketed = (part: fc.Arbitrary<string>) => part.chain((text) => fc.constantFrom(text, `[${text}]`));
const spelled = (port: number) =>
  perhapsBracketed(fc.constantFrom("", "", "+", " ", "000").map((lead) => `${lead}${port}`));
const LOOPBACK = fc.oneof(
  perhapsBracketed(fc.constantFrom("127.0.0.1", "localhost")),
  fc.constant("[::ffff:127.0.0.1]"),
);

async function databasesAt(remote: string, tls?: TlsSource): Promise<unknown> {
  await using session = openSession(remote, { tls });
  await session.ready();
  return await session.call("list_dbs", []);
}

test("a Raft address is a remote that has its port", async () => {
  const junk = fc.string({ unit: fc.constantFrom(..."01a.:%[] /,+-"), maxLength: 8 });
  const host = perhapsBracketed(fc.oneof(fc.ipV4(), fc.ipV4Extended(), fc.ipV6(), fc.domain(), junk));
  const port = fc.oneof(fc.constantFrom(0, 1, 6643, 65_535, 65_536).chain(spelled), fc.constantFrom("x", "-1", "1 "));
  const isRemote = (address: string, hostText: string): boolean => {
    try {
      parseEndpoint(address);
      // Without brackets, a remote takes the port as the last group of an IPv6 address.
      return hostText.startsWith("[") || !hostText.includes(":");
    } catch {
      return false;
    }
  };
  await fc.assert(
    fc.property(host, port, (hostText, portText) => {
      const address = `tcp:${hostText}:${portText}`;
      expect(addressFault(address) === undefined, address).toBe(isRemote(address, hostText));
      if (addressFault(address) === undefined) expect(addressFault(comparable(address))).toBeUndefined();
    }),
    { numRuns: 3_000, seed: 25 },
  );
});

test("spellings of one address compare as equal", () => {
  const spellings = ["tcp:[10.0.0.1]:6643", "tcp:10.0.0.1:06643", "tcp:10.0.0.1:6643"];
  expect(new Set(spellings.map(comparable)).size).toBe(1);
  expect([...spellings, "unix:/a:1", "tcp:"].map(hostOf)).toEqual([
    ...spellings.map(() => "10.0.0.1"),
    undefined,
    undefined,
  ]);
});

describe.skipIf(!has("ovn-nbctl"))("the real programs", () => {
  const schemas = [SCHEMAS.northbound];
  const nbctl = (remote: string, ...more: string[]) =>
    succeeds("ovn-nbctl", "--timeout=10", `--db=${remote}`, ...more, "show");

  test("we reach the server by every address by which ovn-nbctl reaches it", async () => {
    const deep = join(folder, "d".repeat(120));
    mkdirSync(deep);
    vi.stubEnv("OVS_RUNDIR", folder);
    await using server = await startStandalone({
      schemas,
      remotes: [`punix:${folder}/a.sock`, `punix:${deep}/b.sock`],
    });
    const port = Number(server.remote.split(":").at(-1));
    const tcp = fc.tuple(LOOPBACK, spelled(port)).map(([host, number]) => `tcp:${host}:${number}`);
    const paths = ["a.sock", "./a.sock", `${folder}/a.sock`, `${deep}/b.sock`].map((path) => `unix:${path}`);
    const list = fc
      .tuple(
        fc.constantFrom("", " "),
        fc.array(fc.oneof(tcp, fc.constantFrom(...paths)), { minLength: 1, maxLength: 2 }),
      )
      .map(([blank, remotes]) => blank + remotes.join(`,${blank}`));
    let accepted = 0;
    await fc.assert(
      fc.property(list, async (remotes) => {
        if (!(await nbctl(remotes))) return;
        accepted++;
        expect(await databasesAt(remotes)).toContain("OVN_Northbound");
      }),
      {
        numRuns: 40,
        seed: 25,
        examples: [...paths, `tcp:[127.0.0.1]:${port}`].map((remote) => [remote]),
        endOnFailure: true,
      },
    );
    expect(accepted).toBeGreaterThan(25);
  });

  test("ovsdb-server listens where we read that it listens", async () => {
    const forms = fc.tuple(spelled(1), perhapsBracketed(fc.constant("127.0.0.1")));
    for (const [number, host] of await fc.sample(forms, { numRuns: 5, seed: 25 })) {
      const listener = `ptcp:${number.replace("1", String(await freePort()))}:${host}`;
      await using _server = await startStandalone({ schemas, listen: "unix", extraArgs: [`--remote=${listener}`] });
      const [, port, address] = formatEndpoint(parseEndpoint(listener)).split(":");
      await vi.waitFor(async () => expect(await nbctl(`tcp:${address}:${port}`), listener).toBe(true), 10_000);
    }
  });

  test("ovsdb-tool takes the same Raft addresses", async () => {
    const port = fc.oneof(fc.constantFrom(6643, 65_536).chain(spelled), fc.constantFrom("x", "1:2", "1 "));
    const host = fc.oneof(LOOPBACK, perhapsBracketed(fc.constant("::1")));
    await fc.assert(
      fc.property(host, port, async (hostText, portText) => {
        const address = `tcp:${hostText}:${portText}`;
        rmSync(join(folder, "join.db"), { force: true });
        const isTaken = await succeeds("ovsdb-tool", "join-cluster", "join.db", "Db", address, "unix:other");
        expect(addressFault(address) === undefined, address).toBe(isTaken);
      }),
      { numRuns: 60, seed: 25, endOnFailure: true },
    );
  });

  test.skipIf(!has("ovs-pki"))(
    "a site takes the certificates of ovs-pki, and the library only if asked",
    async () => {
      const pki = (...args: string[]) =>
        succeeds("ovs-pki", `--dir=${folder}/pki`, `--log=${folder}/pki.log`, "--batch", ...args);
      expect([await pki("init"), await pki("req+sign", "db", "switch")]).toEqual([true, true]);
      const [ca, cert, key] = [
        `${folder}/pki/switchca/cacert.pem`,
        `${folder}/db-cert.pem`,
        `${folder}/db-privkey.pem`,
      ];
      await using server = await startStandalone({ schemas, listen: "ssl", tls: { ca, cert, key } });
      const ofSite = (more: object) =>
        tlsOf(
          parseSite(JSON.stringify({ members: [{ name: "a" }], tls: { ca, certificate: cert, key, ...more } }), "s"),
        );

      expect(await nbctl(server.remote, "-C", ca, "-c", cert, "-p", key)).toBe(true);
      for (const tls of [ofSite({}), filesTls({ ca, cert, key, acceptOvsPki: true })])
        expect(await databasesAt(server.remote, tls)).toContain("OVN_Northbound");
      for (const tls of [filesTls({ ca, cert, key }), ofSite({ verifyHost: true }), ofSite({ serverName: "other" })])
        await expect(databasesAt(server.remote, tls)).rejects.toThrow("set verifyHost: false");
      const stranger = ofSite({ ca: `${folder}/pki/controllerca/cacert.pem` });
      await expect(databasesAt(server.remote, stranger)).rejects.toThrow(/untrusted CA|issuer/);
    },
    60_000,
  );
});

test.each([
  ["pssl:6641:[::]", { scheme: "ssl", port: 6641 }],
  ["ptcp::10.0.0.1", { scheme: "tcp", port: 6640 }],
  ["ptcp:0", undefined],
  ["punix:/a", undefined],
])("clients reach the listener %s at %j", (remote, wanted) => expect(listenerOf(remote)).toEqual(wanted));
