import { expect, test } from "vitest";
import { parseSite } from "../../src/site/parse.ts";
import { placeOf } from "../../src/reach/edge/this-machine.ts";

test.each([
  ["127.0.0.1", "local"],
  ["203.0.113.77", "none"],
])("a member at %s, with a client port on this machine, runs commands: %s", (address, kind) => {
  const members = [{ name: "m1", address, nb: { remote: "tcp:127.0.0.1:16641" } }];
  const site = parseSite(JSON.stringify({ members }), "test");
  expect(site.members.map((member) => placeOf(member, "host"))).toEqual([{ kind }]);
});
