/** A second controller deletes the security groups and the routers, and the operator pastes the command that doctor prints. */
import assert from "node:assert/strict";
import { waitFor } from "../../wait-for.ts";
import { addLatePorts, startLateGuests } from "../guests.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { measurePath } from "../oracle/measure.ts";
import type { Trial } from "./trial.ts";

const GROUPS = Array.from({ length: 200 }, (_none, number) => `group${number}`);
/** The first one is the guests' router. */
const ROUTERS = Array.from({ length: 20 }, (_none, number) => (number === 0 ? "router" : `router${number}`));
/** Arguments: the command of ovn-nbctl, and the rows. Each row gets a transaction of its own. */
export const DELETE_SCRIPT = `verb=$1; shift; for row; do ovn-nbctl --no-leader-only "$verb" "$row" || exit; done`;

function nbctl(lab: Lab, commands: readonly (readonly string[])[]): Promise<string> {
  const words = commands.flatMap((command) => ["--", ...command]);
  return lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--timeout=120", "--wait=hv", ...words);
}

/** Only the first group has a port, and its rule drops the packets of the path "late". */
function groupCommands(group: string, number: number): string[][] {
  return [
    ["pg-add", group, ...(number === 0 ? ["late-target"] : [])],
    ["acl-add", group, "to-lport", "1001", `outport == @${group} && ip`, "drop"],
  ];
}

async function untilPath(lab: Lab, name: string, isAlive: boolean): Promise<void> {
  const what = `the path "${name}" to ${isAlive ? "work" : "be blocked"}`;
  await waitFor(async () => (await measurePath(lab, name)).isAlive === isAlive, { what, pauseMs });
}

export const MASS_DELETION: Trial = {
  about: "a client deletes 200 port groups and 20 routers while another writes; doctor's command brings them back",
  async setUp(lab) {
    await startLateGuests(lab.chassis);
    await addLatePorts(lab.member("m1"));
    await untilPath(lab, "late", true);
    await nbctl(lab, [...GROUPS.flatMap(groupCommands), ...ROUTERS.slice(1).map((router) => ["lr-add", router])]);
    await untilPath(lab, "late", false);
  },
  async damage(lab) {
    const host = lab.member("m2");
    for (let first = 0; first < GROUPS.length; first += 20)
      await host.run("sh", "-c", DELETE_SCRIPT, "sh", "pg-del", ...GROUPS.slice(first, first + 20));
    await host.run("sh", "-c", DELETE_SCRIPT, "sh", "lr-del", ...ROUTERS);
    await untilPath(lab, "late", true);
    await untilPath(lab, "router", false);
    await lab.moreWrites(2);
  },
  async act(lab) {
    const { operator } = lab;
    const command = /^ +ovnha (undelete .*)/m.exec((await operator.ovnha(["doctor"])).output)?.[1];
    assert(command !== undefined, "doctor prints no undelete command");
    await operator.must(...command.split(" "), "--yes");
    await untilPath(lab, "router", true);
    await untilPath(lab, "late", false);
    for (const [table, count] of Object.entries({ Port_Group: 200, ACL: 200, Logical_Router: 20 })) {
      const uuids = await nbctl(lab, [["--columns=_uuid", "list", table]]);
      assert.equal(uuids.match(/^_uuid/gm)?.length, count, `the rows of ${table}`);
    }
    assert(!(await operator.ovnha(["doctor"])).output.includes("mass-deletion"), "doctor still reports the deletion");
  },
};
