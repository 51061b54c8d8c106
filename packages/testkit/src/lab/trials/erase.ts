/** Trials in which `recover` meets an ovn-northd that can erase Southbound, or has erased it. */
import assert from "node:assert/strict";
import { readReply } from "../../advice/reply.ts";
import { mustHaveCode } from "../json-report.ts";
import { waitFor } from "../../wait-for.ts";
import { PATHS } from "../guests.ts";
import { RECOVER } from "../interruptions.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { type Bindings, bindingsOn, erasureOf } from "../oracle/bindings.ts";
import { askNorthd } from "../oracle/evidence.ts";
import { measurePath } from "../oracle/measure.ts";
import type { PathState } from "../oracle/packets.ts";
import { packetLosses } from "../oracle/verdict.ts";
import {
  bootstrapEmptyClusters,
  clearFilters,
  hasEmptyNorthbound,
  MISLED,
  pauseNorthd,
  restartNorthd,
  setRouteToFirst,
  splitBrain,
  steer,
} from "./split-brain.ts";
import type { Trial } from "./trial.ts";

const TRAFFIC_MS = 30_000;

async function mustNotStartNorthd(lab: Lab, when: string): Promise<void> {
  const ran = await lab.operator.ovnha(RECOVER);
  for (const host of lab.members)
    assert((await askNorthd(host, "status")) === "", `recover started ovn-northd on ${host.name} ${when}`);
  assert(ran.code !== 0 && ran.code !== undefined, `recover exited with ${ran.code} ${when}`);
  assert(
    ran.output.includes("--stopped m1") || !readReply(ran).hasActed,
    `recover neither refused nor asked for --stopped m1 ${when}`,
  );
}

/** At this moment, any earlier step has taken effect, but the empty Northbound still runs. */
async function killAtStop({ operator }: Lab): Promise<void> {
  const { isInterrupted } = await operator.ovnha(RECOVER, {
    at: ({ title }) => title.startsWith("Stop the conflicting cluster"),
    make: () => operator.kill(),
  });
  assert(isInterrupted, "recover ended before it could be killed");
}

function realBindings(lab: Lab): Promise<Bindings> {
  return bindingsOn(lab.server("m3", "sb"));
}

function measurePaths(lab: Lab): Promise<PathState[]> {
  return Promise.all(PATHS.map((name) => measurePath(lab, name)));
}

function workingPaths(lab: Lab): Promise<PathState[]> {
  const measure = async (): Promise<PathState[] | undefined> => {
    const paths = await measurePaths(lab);
    return paths.every(({ isAlive, lost, sent }) => isAlive && !lost.includes(sent)) ? paths : undefined;
  };
  return waitFor(measure, { what: "the guests' traffic to return", deadlineMs: TRAFFIC_MS, pauseMs });
}

export const ERASE_TRIALS: Readonly<Record<string, Trial>> = {
  "erase-started": {
    about:
      "ovn-northd is stopped, and the wiped m1 is unreachable or has no sshd; recover starts it only when m1 is back",
    losesNoPacket: true,
    async damage(lab) {
      const others = lab.members.slice(1);
      await Promise.all(others.map((host) => host.service("crash", "ovn-northd")));
      await bootstrapEmptyClusters(lab);
      for (const host of others) await steer(lab, host, MISLED);
      await lab.member("m1").service("stop", "ssh");
      await setRouteToFirst(lab, "cut");
    },
    async act(lab) {
      await mustNotStartNorthd(lab, "while m1 was unreachable");
      await setRouteToFirst(lab, "restored");
      await mustNotStartNorthd(lab, "while sshd on m1 was down");
      await lab.member("m1").service("start", "ssh");
      await clearFilters(lab);
      await lab.operator.must(...RECOVER);
    },
  },
  "erase-abandoned": {
    about: "recover is killed as it begins the stop, and ovn-northd on the wiped m1 restarts with the empty Northbound",
    losesNoPacket: true,
    damage: splitBrain,
    async act(lab) {
      await killAtStop(lab);
      if (hasEmptyNorthbound(lab)) await restartNorthd(lab, lab.member("m1"), MISLED);
      else lab.note("the empty Northbound had already stopped");
      const { isSuccess, command } = readReply(await lab.operator.ovnha([...RECOVER, "--resume"]));
      if (isSuccess) return;
      assert(command !== undefined, "recover --resume failed, and recommended no command");
      await lab.operator.must(...command, "--yes");
    },
  },
  "erased-southbound": {
    about: "ovn-northd on m2 has erased Southbound, and the wiped m1 is unreachable; recover brings the traffic back",
    async damage(lab) {
      await splitBrain(lab);
      await restartNorthd(lab, lab.member("m2"), MISLED);
      await pauseNorthd(lab.member("m3"));
      await waitFor(async () => (await realBindings(lab)).size === 0, { what: "Southbound to be erased", pauseMs });
      await askNorthd(lab.member("m3"), "resume");
      await setRouteToFirst(lab, "cut");
    },
    async act(lab) {
      const diagnosis = await lab.operator.ovnha(["doctor", "--json"]);
      await lab.operator.ovnha(RECOVER);
      const paths = await workingPaths(lab);
      const bindings = await realBindings(lab);
      await setRouteToFirst(lab, "restored");
      await lab.operator.must(...RECOVER);
      // The oracle compares with the erased Southbound, so it would accept a second outage.
      const harm = [...erasureOf(bindings, await realBindings(lab)), ...packetLosses(paths, await measurePaths(lab))];
      assert(harm.length === 0, `after the traffic had returned: ${harm.join("; ")}`);
      mustHaveCode(diagnosis, "southbound-erased", "m2");
    },
  },
};
