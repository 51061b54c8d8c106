import { expect, it } from "vitest";
import { accessesOf } from "../../src/reach/edge/access.ts";
import { hostRunners } from "../../src/reach/edge/runners.ts";
import { parseSite } from "../../src/site/parse.ts";

it("sudo applies to the hosts of the members, unless a member says otherwise", () => {
  const text =
    "sudo: true\nhere: { ssh: h }\nmembers: [{ name: a, ssh: ops@a }, { name: b, ssh: root@b, sudo: false }]";
  const site = parseSite(text, "site.yaml");
  const names = ["ssh ops@a with sudo", "ssh root@b"];
  expect(Object.values(hostRunners(site)).map(({ name }) => name)).toEqual(["ssh h", ...names]);
  expect(accessesOf(site).map(({ runner }) => runner?.name)).toEqual(names);
});

it("sudo never applies in a pod", () => {
  const site = parseSite("profile: kube-ovn\nsudo: true\nmembers: [{ name: a, ssh: ops@a }, { name: b }]", "site.yaml");
  expect(accessesOf(site).map(({ runner, host }) => [runner?.name, host?.runner.name])).toEqual([
    ["pod app=ovn-central on a", "ssh ops@a with sudo"],
    ["pod app=ovn-central on b", "pod app=ovn-central on b"],
  ]);
  expect(() => parseSite("profile: kube-ovn\nmembers: [{ name: a, sudo: true }]", "site.yaml")).toThrow(/add "ssh"/);
});
