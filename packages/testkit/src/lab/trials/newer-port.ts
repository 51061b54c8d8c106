/** Trials in which a guest is newer than the backup, and the operator restores Northbound first. */
import { waitFor } from "../../wait-for.ts";
import { reinstall } from "../damage.ts";
import { addLatePorts, startLateGuests } from "../guests.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { measurePath } from "../oracle/measure.ts";
import { lostSince, type PathState } from "../oracle/packets.ts";
import type { Trial } from "./trial.ts";

const RESTORE = ["restore", "/var/backups"];

async function aliveLatePath(lab: Lab): Promise<PathState> {
  const alive = async (): Promise<PathState | undefined> => {
    const path = await measurePath(lab, "late");
    return path.isAlive && !path.lost.includes(path.sent) ? path : undefined;
  };
  return waitFor(alive, { what: "the late guest to answer", pauseMs });
}

async function wipeAll(lab: Lab): Promise<void> {
  await reinstall(lab, "m1", "m2", "m3");
  await lab.moreWrites(2, "other");
}

async function loseNorthbound(lab: Lab): Promise<void> {
  await Promise.all(lab.members.map((host) => host.service("stop", "ovn-ovsdb-server-nb")));
  await Promise.all(lab.members.map((host) => host.run("rm", "/var/lib/ovn/ovnnb_db.db")));
}

/** `keepsSouthbound`: the second stage only resumes ovn-northd, so the late guest must stay online. */
function staged(about: string, lose: Trial["damage"], command: readonly string[], keepsSouthbound = false): Trial {
  return {
    about,
    losesNoPacket: true,
    // A new interface can cost the switch in user space a packet of another guest.
    setUp: (lab) => startLateGuests(lab.chassis),
    async damage(lab) {
      await lab.operator.must("backup", "take");
      await addLatePorts(lab.member("m1"));
      await aliveLatePath(lab);
      await lose(lab);
    },
    async act(lab) {
      const { operator } = lab;
      const before = await aliveLatePath(lab);
      const lost = async (): Promise<number> => lostSince([before], await aliveLatePath(lab)).length;
      if (!(await operator.ovnha([...command, "--dry-run"])).output.includes("--northbound-first"))
        throw new Error("the plan does not offer to restore Northbound first");
      const { output } = await operator.ovnha([...command, "--northbound-first", "--yes"]);
      const next = /^ +ovnha (.*--resynchronized.*)/m.exec(output)?.[1]?.split(" ");
      if (next === undefined) throw new Error("the first stage does not end with the command for the second");
      if (!(await operator.ovnha(["doctor"])).output.includes("recover --resynchronized"))
        throw new Error("doctor does not say what the site waits for");
      if ((await operator.ovnha(["recover", "--yes"])).code !== 1)
        throw new Error("recover went on without the confirmation");
      await addLatePorts(lab.member("m1"));
      if ((await lost()) > 0) throw new Error("the late guest lost packets before the confirmation");
      await operator.must(...next, "--yes");
      await lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--timeout=60", "--wait=hv", "sync");
      const count = await lost();
      lab.note(`the late guest has lost ${count} packets, of ten a second`);
      // The switch has a new uuid, so the chassis replace its flows. Also on a healthy site, that costs one packet in 1 of 25 tries.
      if (keepsSouthbound && count > 1) throw new Error("the late guest lost packets after the confirmation");
      await operator.must("status");
    },
  };
}

export const NEWER_PORT_TRIALS: Readonly<Record<string, Trial>> = {
  "newer-port": staged("all disks are lost, and a guest is newer than the backup; recover has two stages", wipeAll, [
    "recover",
  ]),
  "newer-port-restore": staged("as newer-port, with restore", wipeAll, RESTORE),
  "newer-port-southbound-kept": staged(
    "as newer-port-restore, but only Northbound is lost",
    loseNorthbound,
    RESTORE,
    true,
  ),
};
