import { expect, test } from "vitest";
import { parseSite, parseStoredSite } from "../../src/site/parse.ts";

const siteOf = (...members: readonly string[]): string =>
  ["members:", ...members.map((keys, at) => `  - { name: m${at + 1}, ${keys} }`)].join("\n");

test.each([
  ["address: 10.0.0.1", "address: 10.0.0.1"],
  ["address: 10.0.0.1", 'sb: "tcp:10.0.0.1:6642"'],
  ['nb: "tcp:10.0.0.1:6641", ssh: a', 'nb: "ssl:10.0.0.1:6641", ssh: b'],
  ['nb: "tcp:[fd00::1]:6641"', 'nb: "tcp:[FD00:0:0::01]:6641"'],
  ['nb: "tcp:OVN.example:6641"', 'nb: "tcp:ovn.example.:6641"'],
  ['nb: "tcp:localhost:6641", ssh: a', 'nb: "tcp:127.0.0.1:6641", ssh: b'],
  ['nb: "unix:/run/nb.sock"', 'nb: "unix:/run/.//nb.sock"'],
  ['databases: { ic-nb: "tcp:10.0.0.1:6645" }', 'databases: { ic-nb: "tcp:10.0.0.1:6645" }'],
])("{ %s } and { %s } are refused", (...members) => {
  expect(() => parseSite(siteOf(...members), "s")).toThrow(
    /^s:3:\d+: members\[1\] has the same client address .* as m1/,
  );
});

test.each([
  ['nb: "tcp:10.0.0.1:6641"', 'nb: "tcp:10.0.0.1:16641"'],
  ['nb: "unix:/run/nb.sock", ssh: a', 'nb: "unix:/run/nb.sock", ssh: b'],
  ['nb: "tcp:127.0.0.1:6641", pod: ovn/db-0', 'nb: "tcp:127.0.0.1:6641", pod: ovn/db-1'],
  ['nb: "ssl:a.example@10.0.0.1:443"', 'nb: "ssl:b.example@10.0.0.1:443"'],
  ["address: 10.0.0.1, sb: false", "address: 10.0.0.1, nb: false"],
])("{ %s } and { %s } are different servers", (...members) => {
  expect(parseSite(siteOf(...members), "s").members).toHaveLength(2);
});

test("a copy that an earlier version has stored still opens", () => {
  const text = siteOf("address: 10.0.0.1", "address: 10.0.0.1");
  expect(parseStoredSite(text, "site.yaml").members).toHaveLength(2);
  expect(parseSite(text, "/backups/OVN_Northbound-1.db.gz.site.yaml").members).toHaveLength(2);
});
