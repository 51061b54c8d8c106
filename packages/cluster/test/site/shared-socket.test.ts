import { expect, test } from "vitest";
import { accessesOf } from "../../src/reach/edge/access.ts";
import { parseSite } from "../../src/site/parse.ts";

test("a control socket that two members of this machine name for the interconnection is used for neither", () => {
  const controlsOf = (...controls: readonly string[]): unknown[] => {
    const members = controls.map((control, index) => ({
      name: `m${index}`,
      nb: false,
      sb: false,
      databases: { OVN_IC_Northbound: { remote: `tcp:127.0.0.1:${6645 + index}`, control } },
    }));
    const accesses = accessesOf(parseSite(JSON.stringify({ members }), "site.yaml"));
    return accesses.map(({ databases }) => databases?.["OVN_IC_Northbound"]?.control);
  };
  expect(controlsOf("/run/a.ctl", "/run/b.ctl")).toEqual(["/run/a.ctl", "/run/b.ctl"]);
  expect(controlsOf("/run/a.ctl", "/run/a.ctl")).toEqual([undefined, undefined]);
});
