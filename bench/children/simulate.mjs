// The simulator's promises, measured in a program of its own: prints one line of JSON. `simulate.mjs WHAT [ARGUMENT]`.
import { parseScenario, simulate } from "@ovnha/simulator";
import { finish, prepareWorld } from "@ovnha/simulator/internal/core";

const [what, argument] = process.argv.slice(2);
const IDLE = parseScenario(
  "version: 1\nname: idle\ncluster: { members: 3, timer: 1s }\nclients: []\nrun: { for: 10h }\n",
);
const DAY_MS = 864e5;
const ROUNDS = 8;

/** Milliseconds of processor time, with that of the garbage collector's threads. */
const timed = (run) => {
  const before = process.cpuUsage();
  const value = run();
  const { user, system } = process.cpuUsage(before);
  return { ms: (user + system) / 1000, value };
};

/** The least that a simulator does: takes the next event from a binary heap, and adds one after a random delay. */
function bareLoop(count) {
  const pending = 32;
  const times = Float64Array.from({ length: pending }, (_, i) => i);
  const members = Int32Array.from({ length: pending }, (_, i) => i % 5);
  const received = new Int32Array(5);
  for (let event = 0, random = 1; event < count; event++) {
    received[members[0]]++;
    random = (Math.imul(random, 1664525) + 1013904223) | 0;
    const time = times[0] + 200 + (random >>> 23);
    let at = 0;
    for (let child = 1; child < pending; child = 2 * at + 1) {
      if (child + 1 < pending && times[child + 1] < times[child]) child++;
      if (times[child] >= time) break;
      times[at] = times[child];
      members[at] = members[child];
      at = child;
    }
    times[at] = time;
    members[at] = (random >>> 8) % 5;
  }
  return received.reduce((sum, each) => sum + each);
}

/**
 * Events per second in each round: of many seeds of a cluster of five that is cut up and healed all the time (s25), and of
 * the bare loop.
 */
function events() {
  const mixed = parseScenario(argument);
  const round = (from, to) => {
    let count = 0;
    for (let seed = from; seed < to; seed++) count += simulate(mixed, { seed, trace: "none" }).events;
    return count;
  };
  round(1, 41);
  bareLoop(1e6);
  const rate = ({ ms, value }) => (value * 1000) / ms;
  return Array.from({ length: ROUNDS }, () => ({
    ours: rate(timed(() => round(100, 160))),
    bare: rate(timed(() => bareLoop(5e6))),
  }));
}

/** How many times faster than real time an idle cluster of three runs. */
function idle() {
  simulate(IDLE, { trace: "none" });
  return Array.from({ length: ROUNDS }, (_, i) => {
    const { ms } = timed(() => simulate({ ...IDLE, forMs: DAY_MS }, { seed: i + 1, trace: "none" }));
    return DAY_MS / ms;
  });
}

/** Seconds for 10,000 elections of five servers, each after its leader was killed. */
function elections() {
  const restarts = Array.from({ length: 50 }, (_, i) => `  - { at: ${(i + 1) * 5}s, restart: leader, down: 3s }\n`);
  const five = parseScenario(
    `version: 1\nname: five\ncluster: { members: 5, timer: 1s }\nclients: []\nschedule:\n${restarts.join("")}run: { for: 255s }\n`,
  );
  const { ms } = timed(() => {
    let count = 0;
    for (let seed = 1; count < 10_000; seed++) count += simulate(five, { seed, trace: "none" }).leaderChanges;
  });
  return ms / 1000;
}

/** Bytes that are in use after three days, and what has come on top after so many days: a write every ten minutes. */
function memory(days) {
  const clients = [{ kind: "writer", name: "writer1", perSecond: 1 / 600, to: "any" }];
  const world = prepareWorld({ ...IDLE, clients, forMs: days * DAY_MS }, { trace: "none" });
  const used = (atMs) => {
    world.run(world.trace.zeroUs + atMs * 1000);
    globalThis.gc();
    return process.memoryUsage().heapUsed;
  };
  used(DAY_MS);
  const before = used(3 * DAY_MS);
  const after = used(days * DAY_MS);
  const { acked } = finish(world);
  return { before, grown: after - before, acked };
}

const answers = { events, idle, elections, memory: () => memory(Number(argument)) };
console.log(JSON.stringify(answers[what]()));
