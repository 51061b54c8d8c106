/** The step that removes a server id from a cluster. `kick`, `replace`, `recover` and the keeper all use it. */
import type { Site } from "@ovnha/cluster/internal/core";
import { appctl } from "../plan/site.ts";
import { type Check, observed, type Step, step } from "../plan/step.ts";
import type { StepId } from "../plan/step-id.ts";

export interface Removal {
  readonly id: StepId;
  readonly title: string;
  readonly database: string;
  readonly serverId: string;
  readonly address: string;
  /** The members that are asked. Each passes the request on to the leader, so of several only one has to succeed. */
  readonly through: readonly string[];
  /** What shows that the server is gone for good. */
  readonly evidence: readonly Check[];
  readonly patienceMs: number;
  readonly waitMs: number;
  /** The request is repeated after this time, in ms. Default: it is sent once, and must be accepted. */
  readonly repeatMs?: number;
}

export function removeIdStep(site: Site, removal: Removal): Step {
  const { serverId, address, through, evidence, ...fields } = removal;
  const { database, repeatMs } = removal;
  const server = `${serverId.slice(0, 4)}@${address}`;
  const leader = { type: "one-leader", database } as const;
  return step({
    ...fields,
    phase: "remove",
    before: [...observed(leader), ...evidence, ...observed({ type: "quorum-without", database, server })],
    do: through.map((name) => ({
      ...appctl(site, name, database, "cluster/kick", database, serverId),
      ...(repeatMs === undefined ? {} : { mayFail: true }),
    })),
    effects: through.map((member) => ({ type: "kick", database, member, serverId })),
    after: observed({ type: "absent", database, server }, leader),
    ifDone: "skip",
    isDestructive: true,
    // See ovsdb(7).
    undo: {
      kind: "impossible",
      reason:
        "a removed server ID can never be used again. The member must rejoin with a new database file and server ID",
    },
  });
}
