/** Compares the keeper with an operator who runs `recover --yes`, from the last boot of three wiped members to the next write. */
import { randomUUID } from "node:crypto";
import { waitFor } from "@ovnha/testkit";
import { atMost, roundsRow, seconds } from "./rounds.ts";
import { median, type Row, verdict } from "./table.ts";

const ROUNDS = Number(process.env["ROUNDS"] ?? 3);
const OUTAGE_MS_MAX = 30_000;
const RATIO_MAX = 1.5;
const WAIT = { deadlineMs: 600_000, pauseMs: () => 200 };

type Server = { transact(operations: never[]): Promise<readonly (readonly unknown[])[]> };

/** A site with the standard installation. */
export interface ProtectedSite {
  readonly platform: string;
  readonly northbound: readonly Server[];
  /** Returns when the keeper is idle, and the backups follow the present clusters. */
  settle(): Promise<void>;
  /** Cuts the members' power, empties their disks, and returns when the last one has booted. */
  wipeAndBoot(): Promise<void>;
  /** Stops the keeper, so that the operator is alone, or starts it again. */
  keepKeeperOut(isOut: boolean): Promise<void>;
  recover(): Promise<unknown>;
}

export async function compareOutages(site: ProtectedSite): Promise<Row[]> {
  const [ours, theirs]: [number[], number[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    await site.settle();
    await site.wipeAndBoot();
    ours.push(await untilWrite(site));

    await site.settle();
    await site.keepKeeperOut(true);
    await site.wipeAndBoot();
    const [operatorMs] = await Promise.all([untilWrite(site), site.recover()]);
    theirs.push(operatorMs);
    await site.keepKeeperOut(false);
    console.error(`keeper ${seconds(ours[round] ?? 0)}, operator ${seconds(operatorMs)}`);
  }
  const promise = `keeper on ${site.platform}: from the last boot to the next write, all members wiped`;
  const absolute = { rival: "", theirs: "", ratio: "", bar: `≤ ${seconds(OUTAGE_MS_MAX)}` };
  return [
    { promise, ...absolute, ours: seconds(median(ours)), verdict: verdict(median(ours) <= OUTAGE_MS_MAX) },
    roundsRow({ promise, rival: "recover --yes at that boot", ours, theirs, show: seconds, goal: atMost(RATIO_MAX) }),
  ];
}

/** Only a write to a database with the site's switches ends the outage. */
async function untilWrite({ northbound }: ProtectedSite): Promise<number> {
  const startMs = performance.now();
  const write = async (server: Server): Promise<boolean> => {
    const [switches = []] = await server.transact([
      { op: "select", table: "Logical_Switch", where: [], columns: ["_uuid"] },
      { op: "insert", table: "Address_Set", row: { name: `outage_${randomUUID().slice(0, 8)}` } },
    ] as never[]);
    return switches.length > 0;
  };
  // A server that is down makes its attempt throw, which counts as "not yet".
  await waitFor(() => Promise.any(northbound.map(write)), { what: "the next write", ...WAIT });
  return performance.now() - startMs;
}
