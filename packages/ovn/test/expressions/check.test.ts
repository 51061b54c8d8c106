import { describe, expect, test } from "vitest";
import { checkAddress, checkMatch } from "../../src/index.ts";

const SITE = {
  addressSets: [{ name: "clients", addresses: ["10.0.0.1"] }, { name: "six", addresses: ["::1"] }, "named"],
  portGroups: ["web"],
};

describe("checkMatch", () => {
  test.for([
    ["tcp.dst = 22", 'write "=="'],
    ["tcp.dst === 22", 'write "=="'],
    ["ip4 and tcp", 'write "&&"'],
    ["ip4 & tcp", 'write "&&"'],
    ["ip4 && tcp || udp", "need parentheses"],
    ["(ip4 && tcp", '"(" is not closed'],
    ["", 'write "1"'],
    ["tpc.dst == 22", "did you mean tcp.dst?"],
    ["ip.src == 10.0.0.1", "did you mean ip4.src?"],
    ["TCP.dport == 22", "did you mean tcp.dst?"],
    ["tcp.dst == 80-90", "LOW <= FIELD <= HIGH"],
    ["tcp.dst == 80,443", "in braces"],
    ["tcp.dst == 80 || 443", "as a set"],
    ["eth.src == 02-00-00-00-00-01", "with colons"],
    ["tcp.dst == 70000", "at most 65535"],
    ["ip4.src == 10.0.0.300", "not an IPv4 address"],
    ['ip4.src == "10.0.0.1"', "remove the quotes"],
    ["ip4.src == ::1", "use ip6.src"],
    ["ip4.src == $six", "a set of their own"],
    ["eth.src == 0200.0000.0001", "with colons"],
    ["inport == 3f2b1c9e-0d7a-4c11-9d55-6f1d2a3b4c5d", "double quotes"],
    ['"ip4 && tcp"', "remove the quotes"],
    ["ip4.src == 10.0.0.^host", "not an IPv4 address"],
    ["ip4.src == 10.0.0.0/^length", "a mask must follow"],
    ["ip4.src == $client", "did you mean $clients?"],
    ["ip4.src == clients", "write $clients"],
    ["ip4.src == $my-clients", 'with "-" in its name'],
    ["ip4.src == $web", "write $web_ip4"],
    ["ip4.src == @web", "write $web_ip4"],
    ["inport == vm1", "double quotes"],
    ["inport == 'vm1'", "double quotes"],
    ["!tcp", "cannot negate tcp"],
    ["ip4\u00a0&& tcp", "U+00A0"],
    ["ip4 // web", "/* … */"],
    ["ip4.src == ^source && tcp.dst = 22", 'write "=="'],
    [`${"(".repeat(50_000)}1`, "at most 100 levels"],
  ] as const)("corrects slip %#", ([match, advice]) => {
    expect(() => checkMatch(match, SITE)).toThrow(advice);
    expect(() => checkMatch(match, SITE)).not.toThrow(/.{81}/);
  });

  test.for([
    "ip4.src == {$named, $web_ip4, $_rtr_lb_3_ip4} && eth.src != $svc_monitor_mac",
    "ip4.src == ^source && tcp.dst == {^port, 80} && ip6.dst == fd00::^host",
    "^condition && ^field == 1 && tcp.^side == 2 && ip4.src == $set_^zone && udp.dst ^relation 5",
  ])("accepts %s", (match) => {
    expect(checkMatch(match, SITE)).toBe(match);
  });

  test("marks the place in a long match", () => {
    const ports = "tcp.dst == 1 || ".repeat(20);
    expect(() => checkMatch(`${ports}udp.dts == 53 || ${ports}0`)).toThrow(
      [
        "ACL.match: OVN would ignore this rule:",
        "  … || tcp.dst == 1 || tcp.dst == 1 || udp.dts == 53 || tcp.dst == 1 || tcp…",
        "                                       ^^^^^^^",
        '  "udp.dts" is not a field;',
        "  did you mean udp.dst?",
      ].join("\n"),
    );
  });

  test("takes the fields from the schema version", () => {
    const check = (match: string, schemaVersion?: string) => () => checkMatch(match, { schemaVersion });
    expect(check("ct_label.acl_id == 1", "7.0.0")).toThrow("needs a newer OVN");
    expect(check("ct_label.acl_id == 1", "7.11.0")).not.toThrow();
    expect(check("ct_label.blocked", "7.11.0")).toThrow("write ct_mark.blocked");
    expect(check("ct_label.blocked && ct_label.acl_id == 1")).not.toThrow();
    expect(check("quic.version == 1", "7.19.0")).toThrow("is not a field");
    expect(check('quic.version == 1 && !quic && is_near("vm1")', "7.20.0")).not.toThrow();
    expect(check("quic && tcp.dst == 70000", "7.20.0")).toThrow("at most 65535");
  });

  test("checks only the kinds of names that it is given", () => {
    expect(() => checkMatch("inport == @any && ip4.src == $any")).not.toThrow();
    expect(() => checkMatch("ip4.src == $any_ip4", { addressSets: [] })).not.toThrow();
    expect(() => checkMatch("ip4.src == $any", { addressSets: [] })).toThrow("no address set any");
    expect(() => checkMatch("1", { addressSet: [] } as never)).toThrow('no option "addressSet"');
  });
});

describe("checkAddress", () => {
  test.for(["10.0.0.1", "10.0.0.1/8", "10.0.0.0/255.0.255.0", "::/0", "02:00:00:00:00:01", " 10.0.0.1 ", "443"])(
    "accepts %j",
    (address) => expect(checkAddress(address)).toBe(address),
  );

  test.for(["", "10.0.0.300", "10.0.0.0/33", "db.example.org", "10.0.0.1-10.0.0.9", "10.0.0.1,10.0.0.2", "[::1]"])(
    "refuses %j",
    (address) => {
      expect(() => checkAddress(address)).toThrow("Address_Set.addresses: OVN would");
      expect(() => checkAddress(address)).not.toThrow(/.{81}/);
    },
  );
});
