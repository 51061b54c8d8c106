import { describe, expect, it } from "vitest";
import { parseSite } from "../../src/site/parse.ts";

const northdOf = (text: string): unknown[] => parseSite(text, "site.yaml").members.map(({ northd }) => northd);

describe("the commands for ovn-northd", () => {
  it("never stop Debian's unit, which would stop both databases", () => {
    const [member] = parseSite("members: [{ name: a }]", "site.yaml").members;
    expect(member?.northd?.start[0]?.at(-1)).toBe(
      "systemctl reset-failed ovn-northd.service 2>/dev/null; systemctl start ovn-northd.service",
    );
    expect(member?.northd?.stop.join(" ")).toMatch(/ovn-northd pause/);
    expect(member?.northd?.stop.join(" ")).not.toMatch(/systemctl|exit/);
  });

  it("come from the member, then from the site", () => {
    const text = `
northd: { start: [[up, "{node}"]], stop: [[down]] }
members: [{ name: a }, { name: b, northd: false }, { name: c, northd: { start: [[on]], stop: [[off]] } }]`;
    expect(northdOf(text)).toEqual([
      { start: [["up", "a"]], stop: [["down"]] },
      undefined,
      { start: [["on"]], stop: [["off"]] },
    ]);
  });

  it("are absent where ovn-northd does not run on the hosts of the members", () => {
    expect(northdOf("layout: { northd: false }\nmembers: [{ name: a }]")).toEqual([undefined]);
    expect(northdOf("nb: { start: [[mine]] }\nmembers: [{ name: a }]")).toEqual([undefined]);
    expect(northdOf("profile: kube-ovn\nmembers: [{ name: a }]")).toEqual([undefined]);
  });
});
