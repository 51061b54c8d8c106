/**
 * A standby ovn-northd with an outdated Northbound gets the lock just after Southbound has lost its quorum. It deletes the ports
 * that it does not know. No chassis sees that transaction, but it is the last entry in the only surviving file.
 */
import { waitFor } from "../../wait-for.ts";
import { ELECTION_TIMER_MS } from "../content.ts";
import { freeze, reinstall } from "../damage.ts";
import { addLatePorts } from "../guests.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { askNorthd } from "../oracle/evidence.ts";
import type { Server } from "../server.ts";
import type { Trial } from "./trial.ts";

/** Kube-OVN's default. For this long, ovn-northd does not notice that its connection is dead. */
const PROBE_INTERVAL_MS = 180_000;
const UNCOMMITTED = /Entries not yet committed: [1-9]/;

async function shows(server: Server, pattern: RegExp): Promise<boolean> {
  return pattern.test(await server.control("cluster/status", server.database));
}

/** Lets either follower win. A leadership transfer always chooses the first peer in hash order, and so never reaches the last. */
async function forceElection(lab: Lab, leader: Server): Promise<void> {
  const followers = lab.servers(leader.key).filter(({ host }) => host !== leader.host);
  const hasWinner = async (): Promise<boolean> =>
    (await Promise.all(followers.map((server) => shows(server, /Role: leader/)))).includes(true);
  await freeze(leader);
  await waitFor(hasWinner, { what: "an election", pauseMs });
  await leader.host.run("sh", "-c", `kill -CONT ${leader.pid()}`);
  await waitFor(() => shows(leader, /Role: follower/), { what: "the old leader to step down", pauseMs });
}

/** Makes a server the leader, with a timer so long that it still leads when the lock changes hands. */
async function makeLastingLeader(lab: Lab, server: Server): Promise<void> {
  const leads = async (): Promise<boolean> => {
    const leader = await lab.leader(server.key);
    if (leader?.host === server.host) return true;
    if (leader !== undefined) await forceElection(lab, leader);
    return false;
  };
  await waitFor(leads, { what: `${server.host.name} to lead`, deadlineMs: 180_000, pauseMs });
  for (const timerMs of [2 * ELECTION_TIMER_MS, 4 * ELECTION_TIMER_MS]) {
    await server.control("cluster/change-election-timer", server.database, String(timerMs));
    await waitFor(() => shows(server, new RegExp(`Election timer: ${timerMs}\n`)), { what: "the new timer", pauseMs });
  }
}

export const OUTDATED_NORTHD: Trial = {
  about: "m1 and m2 are wiped, and m3's log ends with an uncommitted deletion of ports by an outdated ovn-northd",
  losesNoPacket: true,
  async setUp(lab) {
    const [m1, m3] = [lab.member("m1"), lab.member("m3")];
    const nbctl = (...args: readonly string[]): Promise<string> =>
      m1.run("ovn-nbctl", "--no-leader-only", "--timeout=60", "--wait=sb", ...args);
    await nbctl("set", "NB_Global", ".", `options:northd_probe_interval=${PROBE_INTERVAL_MS}`);
    await makeLastingLeader(lab, lab.server("m3", "sb"));
    // A translation by m3's instance alone shows that it is connected to both leaders.
    for (const name of ["m1", "m2"]) await askNorthd(lab.member(name), "pause");
    await nbctl("sync");
    await askNorthd(m3, "pause");
    await askNorthd(m1, "resume");
    await nbctl("sync");
    await m3.filter("tcp sport 6641 drop");
    await addLatePorts(m1);
    await nbctl("sync");
    await askNorthd(m3, "resume");
  },
  async damage(lab) {
    const [m1, m3] = [lab.member("m1"), lab.member("m3")];
    const survivor = lab.server("m3", "sb");
    // Without new Northbound writes, no other transaction takes the one uncommitted place in the log.
    await lab.chassis.filter("tcp sport 6641 drop");
    await m1.run("ovn-nbctl", "--no-leader-only", "--timeout=60", "--wait=hv", "sync");
    await m3.filter("tcp sport 6644 drop\ntcp dport 6644 drop");
    await askNorthd(m1, "pause");
    await waitFor(() => shows(survivor, UNCOMMITTED), { what: "the deletion", pauseMs });
    await reinstall(lab, "m1", "m2");
    // The kernel still retransmits the dead members' acknowledgements, which would let a leader commit the entry.
    await waitFor(() => shows(survivor, /Role: candidate/), { what: "m3 to step down", pauseMs });
    await m3.clearFilters();
    await lab.chassis.clearFilters();
    await lab.moreWrites(2, "other");
    if (!(await shows(survivor, UNCOMMITTED)))
      throw new Error("the deletion was committed, so the trial shows nothing");
  },
};
