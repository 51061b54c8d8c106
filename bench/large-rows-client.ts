/** The client on Kube-OVN's shape: the CPU time for one changed member of a row that has 20,000. */
import type { Json, JsonObject } from "@ovnha/client/core";
import { openNorthbound } from "@ovnha/ovn";
import { type OvsdbServer, SCHEMAS } from "@ovnha/testkit";
import { type Follower, startFollower, startIdlFollower } from "./support/followers.ts";
import { isInstalled } from "./support/idl.ts";
import { ipOf, portOf, startLargeRowsServer } from "./support/large-rows-server.ts";
import { measureWrites, showMs } from "./support/large-rows-writes.ts";
import { atMost, type Goal, ROUNDS, roundsRow } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const [MANY, FEW] = [20_000, 500];
/** It is even, so that each round leaves the rows as it found them. */
const CHANGES = 100;
/** V8 compiles the code for updates during the first 1,000. C and Python have no compiler that must warm up. */
const WARM_UP_ROUNDS = 10;

/** Returns the operations of one change. An odd step undoes the step before it. */
type Change = (pod: number, isUndo: boolean) => JsonObject[];
/** `start` is undefined if the client is not installed. */
type Side = {
  readonly name: string;
  readonly server: OvsdbServer;
  readonly start: (() => Promise<Follower>) | undefined;
  readonly goal?: Goal | undefined;
  readonly warmUpRounds?: number;
};

const mutate = (table: string, column: string, mutator: string, value: Json): JsonObject => ({
  op: "mutate",
  table,
  where: [],
  mutations: [[column, mutator, value]],
});
const member: Change = (pod, isUndo) => [
  mutate("Port_Group", "ports", isUndo ? "insert" : "delete", ["uuid", portOf(pod)]),
];
const vip: Change = (pod, isUndo) => [
  mutate("Load_Balancer", "vips", isUndo ? "delete" : "insert", ["map", [[`${ipOf(pod)}:443`, `${ipOf(pod)}:8443`]]]),
];
const up: Change = (pod, isUndo) => [
  { op: "update", table: "Logical_Switch_Port", where: [["_uuid", "==", ["uuid", portOf(pod)]]], row: { up: !isUndo } },
];
/** The counter tells the reconciler's process that a change has arrived. */
const countedMember: Change = (pod, isUndo) => [...member(pod, isUndo), mutate("NB_Global", "hv_cfg", "+=", 1)];

export async function run(): Promise<Row[]> {
  await using large = await startLargeRowsServer(MANY);
  await using small = await startLargeRowsServer(FEW);
  const hasPython = isInstalled("/usr/bin/python3", ["-c", "import ovs.db.idl"]);
  const ours = (way: string, server = large): Side => ({
    name: way,
    warmUpRounds: WARM_UP_ROUNDS,
    server,
    start: () => startFollower("large-rows-ours.mjs", [server.unix, way]),
  });
  const fewer = (way: string, goal?: Goal): Side => ({ ...ours(way, small), name: `the same with ${FEW}`, goal });
  const python = (table: string, goal?: Goal): Side => ({
    name: "python-ovs",
    server: large,
    start: hasPython ? () => startFollower("large-rows-python.py", [large.unix, table, SCHEMAS.northbound]) : undefined,
    goal,
  });
  const idl = (table: string, column: string): Side => ({
    name: "C IDL (ovn-nbctl)",
    server: large,
    start: isInstalled("ovn-nbctl") ? () => startIdlFollower(large.unix, table, column) : undefined,
  });
  return [
    ...(await compare("replica with a reverse index, one member of 20,000", member, ours("set"), [
      python("Port_Group", atMost(0.5)),
      idl("Port_Group", "ports"),
      fewer("set", atMost(4)),
    ])),
    ...(await compare("replica, one VIP of 20,000", vip, ours("map"), [
      python("Load_Balancer"),
      idl("Load_Balancer", "vips"),
      fewer("map"),
    ])),
    ...(await compare("view, one member of 20,000", member, ours("view"), [fewer("view")])),
    ...(await compare("view, one of 20,000 ports comes up", up, ours("view"), [fewer("view")])),
    ...(await compare("untilUp, one of 20,000 ports comes up", up, ours("untilUp"), [fewer("untilUp")])),
    ...(await compare("nb.keep, one member of another program's 20,000", countedMember, ours("keep"), [
      { ...ours("apply"), name: "the reconciler without keep" },
    ])),
    ...(await measureWrites(large)),
  ];
}

async function compare(what: string, change: Change, ours: Side, rivals: readonly Side[]): Promise<Row[]> {
  const costs = await costsOf(ours, change);
  const rows: Row[] = [];
  for (const rival of rivals) {
    const { name, goal } = rival;
    const theirs = await costsOf(rival, change);
    const promise = `${what}: client CPU`;
    rows.push(roundsRow({ promise, rival: name, ours: costs, theirs, show: showMs, ...(goal && { goal }) }));
  }
  return rows;
}

/** Returns the CPU time for one change in each round, after those that warm the client up. */
async function costsOf({ server, start, warmUpRounds = 1 }: Side, change: Change): Promise<number[]> {
  if (start === undefined) return [];
  await using writer = await openNorthbound({ remote: server.unix });
  using follower = await start();
  const costs: number[] = [];
  for (let round = 0; round < warmUpRounds + ROUNDS; round++) {
    const beforeMs = follower.cpuMs();
    for (let step = 0; step < CHANGES; step++)
      await follower.follow(() => writer.transactRaw(change(step >> 1, step % 2 === 1)));
    costs.push((follower.cpuMs() - beforeMs) / CHANGES);
  }
  return costs.slice(warmUpRounds);
}
