import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { describeSite, type FoundServer, type FoundSite } from "../../src/site/describe.ts";
import { formatSite } from "../../src/site/format.ts";
import { hostOf } from "../../src/address.ts";
import { parseSite } from "../../src/site/parse.ts";
import { DATABASE_KEYS } from "../../src/site/profile.ts";
import { findProfile, PROFILES } from "../../src/site/profiles.ts";
import { onHosts } from "../../src/site/which-profile.ts";

const textOf = (found: FoundSite): string => formatSite(describeSite(found), "Found.", []);

function server(raft: number, client: FoundServer["client"], hosts: readonly string[]): FoundServer {
  const members = hosts.map((host) => `tcp:${host}:${raft}`);
  return { own: members[0], members, client, paths: {} };
}

const HOSTS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const USUAL: FoundSite = {
  profile: findProfile("debian"),
  first: { name: "ovn1", ssh: "root@10.0.0.1" },
  servers: {
    nb: server(6643, { scheme: "tcp", port: 6641 }, HOSTS),
    sb: server(6644, { scheme: "tcp", port: 6642 }, HOSTS),
  },
  hosts: new Map([["10.0.0.2", { name: "ovn2", ssh: "root@10.0.0.2" }]]),
};

describe("the new site file", () => {
  test("has one short line for each member of a usual cluster", () => {
    expect(textOf(USUAL)).toBe(`# Found.

profile: debian

# You can choose any member names, except in Kubernetes, where they must be the node names.
members:
  - { name: ovn1, ssh: root@10.0.0.1, address: 10.0.0.1 }
  - { name: ovn2, ssh: root@10.0.0.2, address: 10.0.0.2 }
  - { name: 10.0.0.3, address: 10.0.0.3 }

# ovnha reports a cluster whose size differs from this.
expected: { members: 3 }
`);
  });

  test("gives every address that was found, for any profile, scheme and port", async () => {
    const port = fc.constantFrom(6641, 6642, 16641);
    const client = fc.option(fc.record({ scheme: fc.constantFrom("tcp" as const, "ssl" as const), port }), {
      nil: undefined,
    });
    const address = fc.tuple(
      fc.constantFrom("tcp", "ssl"),
      fc.constantFrom("10.0.0.1", "[10.0.0.1]", "10.0.0.2", "[fd00::1]", "ovn3"),
    );
    const found = (...ports: readonly number[]) =>
      fc.option(
        fc.record({
          raft: fc.uniqueArray(
            fc.tuple(address, fc.constantFrom(...ports)).map(([[kind, host], at]) => `${kind}:${host}:${at}`),
            { minLength: 1, maxLength: 5 },
          ),
          client,
        }),
        { nil: undefined },
      );
    const both = fc
      .tuple(found(6643, 7000), found(6644, 7001))
      .filter(([nb, sb]) => nb !== undefined || sb !== undefined);
    await fc.assert(
      fc.property(fc.constantFrom(...onHosts(PROFILES)), both, (profile, [nb, sb]) => {
        const of = (one: typeof nb): FoundServer | undefined =>
          one && { own: one.raft[0], members: one.raft, client: one.client, paths: {} };
        const site = parseSite(
          textOf({ profile, first: { name: "first" }, servers: { nb: of(nb), sb: of(sb) }, hosts: new Map() }),
          "site.yaml",
        );
        for (const [key, one] of [
          ["nb", nb],
          ["sb", sb],
        ] as const) {
          const serving = site.members.filter(({ serves }) => serves.includes(key));
          expect(serving.map(({ addresses }) => addresses[key]).sort()).toEqual([...(one?.raft ?? [])].sort());
          const hosts = serving.map(({ addresses }) => hostOf(addresses[key] ?? ""));
          for (const [index, { remotes }] of serving.entries()) {
            const { scheme, port: at } = one?.client ?? {};
            // Two servers on one host cannot have the same client port.
            if (at === undefined || hosts.indexOf(hosts[index]) < index) expect(remotes).not.toHaveProperty(key);
            else expect(remotes[key]).toMatch(new RegExp(`^${scheme}:.*:${at}$`));
          }
        }
      }),
      { numRuns: sampleSize(100) },
    );
  });

  test("keeps a database whose server does not answer", () => {
    const site = parseSite(textOf({ ...USUAL, servers: { ...USUAL.servers, sb: "silent" } }), "site.yaml");
    expect(site.members.map(({ serves }) => serves)).toEqual(HOSTS.map(() => DATABASE_KEYS));
    expect(site.members[1]?.addresses.sb).toBe("tcp:10.0.0.2:6644");
  });
});
