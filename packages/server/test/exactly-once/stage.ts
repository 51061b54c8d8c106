import type { Clock } from "@ovnha/client/transport";
import type { ClusterMember, RunningCluster } from "../../src/index.ts";
import type { Random } from "./random.ts";

/** What a check runs on: three members with an empty Northbound database, their clock, and the source of all choices. */
export type Stage = {
  readonly cluster: RunningCluster;
  readonly clock: Clock;
  readonly random: Random;
  /** The usual delay between members. Without one, a commit takes no time on a manual clock, and no fault could meet it. */
  readonly delayMs: number;
};

/** Sets the pace of writes and faults. No verdict depends on it. */
export function pause(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => clock.after(ms, resolve));
}

/** Waits until every member has applied what is committed now. While clients write, the members are rarely at the same index. */
export async function untilCaughtUp(cluster: RunningCluster): Promise<void> {
  const { index } = await cluster.untilLed();
  const hasCaughtUp = (member: ClusterMember): boolean => member.isConnected && member.index >= index;
  await cluster.until(() => cluster.members.every(hasCaughtUp), "all members to catch up");
}
