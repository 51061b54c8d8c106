/** Situations that real sites get into, and what an operator does in each. A new trial is one entry. */
import { BINARY_TRIALS } from "./binary.ts";
import { hasCode, reportOf } from "../json-report.ts";
import { randomUUID } from "node:crypto";
import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../wait-for.ts";
import { markerOf } from "../content.ts";
import { freeze, loseQuorum, move, plantEntry, reinstall, settle } from "../damage.ts";
import { INTERRUPTIONS, RECOVER, recoverInterrupted, STEP_TITLES } from "../interruptions.ts";
import { type Lab, NETWORK, pauseMs } from "../lab.ts";
import type { Operator } from "../operator.ts";
import { KEYS } from "../server.ts";
import { ADVICE_TRIALS } from "./advice.ts";
import { DISK_GUARD_TRIALS } from "./disk-guard.ts";
import { ERASE_TRIALS } from "./erase.ts";
import { KEEPER_TRIALS } from "./keeper.ts";
import { KEEPER_ERASE_TRIALS } from "./keeper-erase.ts";
import { KEEPER_NORTHD_TRIALS } from "./keeper-northd.ts";
import { KEEPER_RESCUE } from "./keeper-rescue.ts";
import { KEEPER_RESTORE_TRIALS } from "./keeper-restore.ts";
import { KOLLA_TRIALS } from "./kolla.ts";
import { MISLED_STANDBY_TRIALS } from "./misled-standby.ts";
import { MASS_DELETION } from "./mass-deletion.ts";
import { NEWER_PORT_TRIALS } from "./newer-port.ts";
import { REPLACE_MASTERS } from "./replace-masters.ts";
import { OFFSITE } from "./offsite.ts";
import { OUTDATED_NORTHD } from "./outdated-northd.ts";
import { RESTORE_TRIALS } from "./restore.ts";
import { STANDALONE_TO_CLUSTER } from "./standalone.ts";
import { PROTECT_TRIALS } from "./protect.ts";
import { PROTECT_FAILURE_TRIALS } from "./protect-failures.ts";
import type { Trial } from "./trial.ts";
import { UPGRADE_TRIALS } from "./upgrade.ts";

export type { Trial };

const nothing = async (): Promise<void> => {};

export const TRIALS: Readonly<Record<string, Trial>> = {
  healthy: {
    about: "nothing is wrong, and recover touches no server",
    damage: nothing,
    act: (lab) => touchingNothing(lab, () => lab.operator.must(...RECOVER)),
  },
  founding: {
    about: "m3 and then m2 come back with empty disks, and then m1 is restarted",
    async damage(lab) {
      for (const name of ["m3", "m2"]) await reinstall(lab, name);
      await lab.member("m1").service("restart", "ovn-central");
      await settle(lab, lab.members);
    },
  },
  "first-wiped": {
    about: "m1 comes back with an empty disk and creates new clusters, which its ovn-northd and the writer use",
    damage: wipeFirst,
  },
  "two-wiped": {
    about: "m1 and m2 come back with empty disks and form new clusters, which the writer uses",
    async damage(lab) {
      await reinstall(lab, "m1", "m2");
      await lab.moreWrites(2, "other");
    },
    losesNoPacket: true,
  },
  "all-wiped": {
    about: "all members come back with empty disks and form new clusters, which the writer uses; there is a backup",
    async damage(lab) {
      await lab.operator.must("backup", "take");
      await wipeAll(lab);
    },
  },
  ...KEEPER_TRIALS,
  ...KEEPER_NORTHD_TRIALS,
  "keeper-rescues": KEEPER_RESCUE,
  ...KEEPER_RESTORE_TRIALS,
  "replace-masters": REPLACE_MASTERS,
  offsite: OFFSITE,
  ...BINARY_TRIALS,
  ...KOLLA_TRIALS,
  ...NEWER_PORT_TRIALS,
  "outdated-northd": OUTDATED_NORTHD,
  "standalone-to-cluster": STANDALONE_TO_CLUSTER,
  ...RESTORE_TRIALS,
  ...PROTECT_TRIALS,
  ...PROTECT_FAILURE_TRIALS,
  ...DISK_GUARD_TRIALS,
  ...ADVICE_TRIALS,
  ...UPGRADE_TRIALS,
  undelete: {
    about: "the guests' router is deleted, and clients go on writing; undelete brings its path back",
    async damage(lab) {
      await lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--wait=sb", "lr-del", "router");
      await lab.moreWrites(2);
    },
    act: async (lab) => void (await lab.operator.must("undelete", "Logical_Router", "router", "--yes")),
  },
  "mass-deletion": MASS_DELETION,
  "ports-closed": {
    about:
      "a firewall drops the operator's packets to the client ports; backups and a restart work through ssh and sudo",
    user: "ops",
    async damage(lab) {
      for (const host of lab.members)
        await host.filter(`ip saddr ${lab.operator.host.address} tcp dport { 6641, 6642 } drop`);
    },
    async act(lab) {
      await lab.operator.must("backup", "take");
      await lab.operator.must("backup", "verify", "--live");
      await lab.operator.must("restart", "--yes", "--accept", "client-port-silent");
    },
  },
  frozen: {
    about: "the Northbound server of m2 is frozen",
    damage: (lab) => freeze(lab.server("m2", "nb")),
  },
  "laptop-dies": {
    about: "the operator's machine dies during a rebuild; a colleague with an older backup takes over",
    damage: loseQuorumAfterColleaguesBackup,
    act: (lab) => recoverInterrupted(lab, "laptop-dies", "put", "m1"),
  },
  "colleague-undoes": {
    about: "the operator's machine dies during a rebuild; a colleague undoes it, and then recovers",
    damage: loseQuorumAfterColleaguesBackup,
    async act(lab) {
      await dieAfterMove(lab, RECOVER);
      const { code, output } = await lab.colleague.ovnha(UNDO);
      // The steps that were under way decide whether the undo asks for a flag.
      if (code !== 0) await lab.colleague.must(...UNDO, ...(output.match(/--accept [\w,-]+/)?.[0].split(" ") ?? []));
      await lab.colleague.must(...RECOVER);
    },
  },
  "operator-returns": {
    about: "a colleague has finished the rebuild of a dead machine; its operator returns with --resume and --undo",
    damage: loseQuorumAfterColleaguesBackup,
    async act(lab) {
      await dieAfterMove(lab, RECOVER);
      await lab.colleague.must(...RECOVER);
      await lab.operator.host.plug();
      await touchingNothing(lab, () => lab.operator.ovnha([...RECOVER, "--resume"]));
      await touchingNothing(lab, () => lab.operator.ovnha(UNDO));
    },
  },
  "second-operator": {
    about: "after a rebuild, a colleague who knew the old clusters sees a healthy site",
    damage: loseQuorumAfterColleaguesBackup,
    async act(lab) {
      await lab.operator.must(...RECOVER);
      const status = await lab.colleague.ovnha(["status", "--json"]);
      if (status.code !== 0 || reportOf(status).health !== "ok" || hasCode(status, "content-lost"))
        throw new Error("the colleague's status is not clean");
      await touchingNothing(lab, () => lab.colleague.must(...RECOVER));
    },
  },
  "reboot-in-rebuild": {
    about: "the only member with files loses its power during a rebuild, and boots",
    async damage(lab) {
      await Promise.all(lab.members.slice(1).map((host) => host.wipe().then(() => host.powerOn())));
    },
    act: (lab) => recoverInterrupted(lab, "host-reboots", "put", "m1"),
  },
  "disk-fills": {
    about: "a disk fills up during a rebuild, and is freed",
    damage: loseQuorum,
    act: (lab) => recoverInterrupted(lab, "disk-fills", "move", "m2"),
  },
  "new-address": {
    about: "m3 has a new address, which the start options and the site file have too",
    damage: (lab) => move(lab, ["m3"]),
  },
  "new-address-alone": {
    about: "m3 has a new address, and the servers of m1 and m2 are stopped",
    async damage(lab) {
      await move(lab, ["m3"]);
      for (const name of ["m1", "m2"])
        await lab.member(name).service("stop", "ovn-ovsdb-server-nb", "ovn-ovsdb-server-sb");
    },
  },
  "all-addresses": {
    about: "all members have new addresses, which the start options and the site file have too",
    damage: (lab) => move(lab, ["m1", "m2", "m3"]),
  },
  "replace-live": {
    about: "a healthy member is replaced with --accept still-alive",
    damage: nothing,
    async act(lab) {
      const ids = (): Promise<unknown[]> =>
        Promise.all(KEYS.map(async (key) => (await lab.server("m3", key).row())?.sid));
      const old = await ids();
      await lab.operator.must(...REPLACE);
      if ((await ids()).some((id) => old.includes(id))) throw new Error("m3 still has an old server id");
    },
  },
  "replace-same-target": {
    about: "replace is refused, because the site file gives m3 the ssh target of m2",
    damage: async (lab) => mistypeTarget(lab.operator),
    act: (lab) => refused(lab, REPLACE),
  },
  "recover-same-target": {
    about:
      "only m3 has files, but the site file gives it the ssh target of m2; recover is refused until that is corrected",
    async damage(lab) {
      await lab.operator.must("backup", "take");
      await lab.moreWrites(2);
      await reinstall(lab, "m1", "m2");
    },
    async act(lab) {
      const right = lab.operator.siteText;
      mistypeTarget(lab.operator);
      await refused(lab, RECOVER);
      lab.operator.siteText = right;
      await lab.operator.must(...RECOVER);
    },
  },
  sudo: {
    about: "root cannot log in; init finds sudo, and a rebuild works through it",
    user: "ops",
    async damage(lab) {
      if (!/\bsudo: true\b/.test(lab.operator.siteText)) throw new Error("ovnha init did not write sudo: true");
      await loseQuorum(lab);
    },
  },
  "northd-stopped": {
    about: "ovn-northd is stopped on all members, and the databases run",
    async damage(lab) {
      await Promise.all(lab.members.map((host) => host.service("crash", "ovn-northd")));
    },
  },
  "northd-refused": {
    about: "ovn-northd is stopped, and one row makes all its transactions fail; recover starts it, and names the row",
    async damage(lab) {
      await Promise.all(lab.members.map((host) => host.service("crash", "ovn-northd")));
      await nbctl(lab, "create", "Address_Set", "name=web_ip4", "--", "pg-add", "web");
    },
    async act(lab) {
      // The first recovery fails in its proof, and the second has no step left.
      for (const [args, wanted] of [
        [RECOVER, 3],
        [RECOVER, 1],
        [["doctor"], 2],
      ] as const) {
        const { code, output } = await lab.operator.ovnha(args);
        if (code !== wanted) throw new Error(`ovnha ${args[0]} ended with ${code}, not with ${wanted}`);
        if (!/northd-commit-fails.*web_ip4/s.test(output) || output.includes("ovnha doctor"))
          throw new Error(`ovnha ${args[0]} did not name the cause itself`);
      }
      await nbctl(lab, "destroy", "Address_Set", "web_ip4");
      await nbctl(lab, "--wait=sb", "sync");
      await lab.operator.must("status");
    },
  },
  "all-stopped": {
    about: "ovn-northd and both databases are stopped on all members",
    async damage(lab) {
      await Promise.all(lab.members.map((host) => host.service("stop", "ovn-central")));
    },
  },
  "foreign-backup": {
    about: "all disks are lost, and the newest backup in the folder is of another site; the site's own is restored",
    async damage(lab) {
      await lab.operator.must("backup", "take");
      await backUpOtherSite(lab);
      await wipeAll(lab);
    },
  },
  "only-foreign-backup": {
    about: "all disks are lost, and the only backup is of another site; recover is refused",
    async damage(lab) {
      await backUpOtherSite(lab);
      await wipeAll(lab);
    },
    async act(lab) {
      const { code } = await lab.operator.ovnha(RECOVER);
      const { table, name } = markerOf("other", "nb");
      for (const server of lab.servers("nb"))
        if ((await server.select(table, ["name"], name)).length > 0)
          throw new Error("the other site's backup was restored");
      if (code === 0 || code === undefined) throw new Error("ovnha recover was not refused");
    },
    demand: [],
  },
  "skipped-entry-blocks-rebuild": {
    about: "the only Southbound log has a committed entry that breaks an index, which the server skips",
    async damage(lab) {
      await plantEntry(lab, { Chassis_Private: { [randomUUID()]: { name: "hv1" } } });
      await Promise.all(lab.members.slice(1).map((host) => host.wipe().then(() => host.powerOn())));
      await lab.member("m1").boot();
      await waitFor(() => lab.hasContent(lab.server("m1", "sb")), { what: "m1 to read its file", pauseMs });
    },
  },
  "inconsistent-on-all-members": {
    about: "a committed entry deletes a row that does not exist, so all Southbound servers refuse writes",
    async damage(lab) {
      await plantEntry(lab, { Chassis_Private: { [randomUUID()]: null } });
      await Promise.all(lab.members.map((host) => host.boot()));
      for (const server of lab.servers("sb")) {
        const status = (): Promise<string> => server.control("ovsdb-server/get-db-storage-status", server.database);
        await waitFor(async () => (await status()).includes("inconsistent"), {
          what: `${server.host.name} to be inconsistent`,
          pauseMs,
        });
      }
    },
  },
  "northbound-only": {
    about: "m1 has created new clusters for both databases; recover is refused with --db nb, and works without it",
    damage: wipeFirst,
    async act(lab) {
      await refused(lab, [...RECOVER, "--db", "nb"]);
      await lab.operator.must(...RECOVER);
    },
  },
  ...MISLED_STANDBY_TRIALS,
  ...ERASE_TRIALS,
  ...KEEPER_ERASE_TRIALS,
};

const UNDO = [...RECOVER, "--undo"];
const REPLACE = ["replace", "m3", "--yes", "--accept", "still-alive"];

/** Lets the operator meet the healthy site. */
export async function prepare(lab: Lab, { user = "root" }: Trial): Promise<void> {
  if (user !== "root") for (const host of lab.members) rmSync(host.path("root/.ssh/authorized_keys"));
  await lab.operator.meet(lab.member("m1"), user);
}

function nbctl(lab: Lab, ...args: readonly string[]): Promise<string> {
  return lab.member("m1").run("ovn-nbctl", "--no-leader-only", ...args);
}

async function wipeFirst(lab: Lab): Promise<void> {
  const others = lab.members.slice(1);
  // Otherwise chance would decide which databases the new ovn-northd finds first.
  for (const host of others) await host.filter(`ip saddr ${NETWORK}.1 tcp dport { 6641, 6642 } reject with tcp reset`);
  await reinstall(lab, "m1");
  const hasStrayRow = async (): Promise<boolean> =>
    JSON.stringify(await lab.server("m1", "sb").select("Address_Set", ["name"])).includes("write_");
  await waitFor(hasStrayRow, { what: "ovn-northd of m1 to translate the new Northbound", pauseMs });
  for (const host of others) await host.clearFilters();
}

async function wipeAll(lab: Lab): Promise<void> {
  await reinstall(lab, "m1", "m2", "m3");
  await lab.moreWrites(2, "other");
}

async function loseQuorumAfterColleaguesBackup(lab: Lab): Promise<void> {
  await lab.colleague.meet(lab.member("m1"));
  await lab.colleague.must("backup", "take");
  await lab.moreWrites(3);
  await loseQuorum(lab);
}

/** The operator's machine dies when the old files have been moved. Returns when the colleague takes over. */
async function dieAfterMove(lab: Lab, args: readonly string[]): Promise<void> {
  const { make, end } = INTERRUPTIONS["laptop-dies"];
  const { host } = lab.operator;
  const { isInterrupted } = await lab.operator.ovnha(args, {
    at: ({ title }) => title.startsWith(STEP_TITLES.put),
    make: () => make(host, lab),
  });
  if (!isInterrupted) throw new Error(`ovnha ${args[0]} never moved the old files`);
  await end(host, lab);
}

function mistypeTarget(operator: Operator): void {
  const mistyped = operator.siteText.replace(`root@${NETWORK}.3`, `root@${NETWORK}.2`);
  if (mistyped === operator.siteText) throw new Error("the site file has no ssh target for m3");
  operator.siteText = mistyped;
}

/** The colleague runs the other site, and a copy of that backup ends up in the operator's folder. */
async function backUpOtherSite(lab: Lab): Promise<void> {
  lab.colleague.describe(await lab.otherSite());
  await lab.colleague.must("backup", "take");
  const [from = "", to = ""] = [lab.colleague, lab.operator].map(({ host }) => host.path("backups"));
  cpSync(from, to, { recursive: true, force: false });
  for (const name of readdirSync(from)) rmSync(join(from, name), { recursive: true });
}

async function touchingNothing(lab: Lab, action: () => Promise<unknown>): Promise<void> {
  const pids = (): string => KEYS.flatMap((key) => lab.servers(key).map((server) => server.pid())).join();
  const old = pids();
  await action();
  if (pids() !== old) throw new Error("a server was stopped or started");
}

function refused(lab: Lab, args: readonly string[]): Promise<void> {
  return touchingNothing(lab, async () => {
    const { code } = await lab.operator.ovnha(args);
    if (code === 0 || code === undefined) throw new Error(`ovnha ${args[0]} was not refused`);
  });
}
