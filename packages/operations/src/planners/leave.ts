/** Lets a live member leave its cluster. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { checkOptions } from "../safety.ts";
import { expectedBy, judge, quorumWithout } from "../survey/conditions.ts";
import { relayRefusal } from "../survey/unclustered.ts";
import { makePlan, type Plan } from "../plan/plan.ts";
import { appctl, keyOfDatabase } from "../plan/site.ts";
import { observed, step } from "../plan/step.ts";
import { commandText } from "../plan/text.ts";
import { statusLook } from "../steps/looks.ts";
import { whyNoLeaderStatus } from "./no-leader.ts";
import { removalBlockers, type RemoveOptions, sizeWarnings } from "./removal.ts";

/** Plans that a member leaves the cluster of one database. It transfers its leadership first. */
export function planLeave(site: Site, seen: Observation, member: string, options: RemoveOptions): Plan {
  checkOptions("planLeave", options);
  const { database } = options;
  const judged = judge(seen, expectedBy(site, options)).get(database);
  const base = { kind: "leave", title: `Make ${member} leave the ${database} cluster`, databases: [database] } as const;
  if (judged === undefined)
    return makePlan(seen, {
      ...base,
      blockers: [{ code: "NOT_FOUND", text: `no status was collected for ${database}` }],
    });
  const relay = relayRefusal(judged, member);
  if (relay !== undefined) return makePlan(seen, { ...base, blockers: [relay] });
  const { view, verdict } = judged;
  const own = view.members.find((one) => one.member === member);
  const voter = verdict.quorum.voters.find((one) => one.member === member);
  if (voter === undefined) {
    const isGone = own?.isUnknownCluster === true && view.leader !== undefined;
    const blockers = isGone
      ? []
      : [
          {
            code: "NOT_FOUND",
            text: `${member} is not a cluster member, or is not responding. Check the name, and run \`ovnha doctor\``,
            ...whyNoLeaderStatus(judged),
          } as const,
        ];
    return makePlan(seen, { ...base, blockers, isDone: isGone });
  }
  const after = quorumWithout(verdict.quorum.voters, voter.key);
  const blockers = removalBlockers(judged, after);
  const kick = (target: string): string => commandText(["ovnha", "kick", keyOfDatabase(database) ?? database, target]);
  for (const ghost of verdict.quorum.voters.filter(({ isGhost }) => isGhost))
    blockers.push({
      code: "NOT_HEALTHY",
      text:
        `stale server ID ${ghost.short} at ${ghost.address} still counts toward the quorum, but can never vote. ` +
        `Remove it first with \`${kick(ghost.short)}\``,
    });
  if (own?.status === undefined)
    blockers.push({
      code: "NOT_FOUND",
      text: `${member} is not responding, so it cannot leave. If it is permanently down, remove it with \`${kick(member)}\``,
      remedy: "otherwise, start its server or restore access to its control socket, then try again",
    });
  return makePlan(seen, {
    ...base,
    blockers,
    warnings: sizeWarnings(after),
    witnesses: voter.heardBy,
    steps: [
      statusLook(site, member, database),
      step({
        id: `leave.${member}`,
        phase: "remove",
        title: `Make ${member} leave the ${database} cluster`,
        database,
        member,
        before: observed(
          { type: "one-leader", database },
          { type: "no-change-under-way", database },
          { type: "quorum-without", database, server: voter.key },
          // A member that answers may acknowledge nothing, for example because its disk is full.
          ...view.configured.flatMap(({ view: other }) =>
            other?.status === undefined || other === own
              ? []
              : [{ type: "caught-up", database, member: other.member } as const],
          ),
        ),
        do: [appctl(site, member, database, "cluster/leave", database)],
        effects: [{ type: "leave", database, member }],
        after: observed({ type: "absent", database, server: voter.key }, { type: "one-leader", database }),
        waitMs: options.withinMs ?? 60_000,
        ifDone: "skip",
        isDestructive: true,
        undo: {
          kind: "impossible",
          reason:
            "a server that has left needs a new database file to rejoin. Until it has left, a restart cancels the request",
        },
      }),
    ],
  });
}
