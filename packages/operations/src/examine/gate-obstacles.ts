/** The reasons for which `ovnha gate` stays shut for a healthy database. */
import type { Expected, NoticeFacts } from "@ovnha/cluster/core";
import { releaseOf } from "@ovnha/cluster/internal";
import { whyCrashing } from "../execute/gate/coming-back.ts";
import { gate, type GateReasonCode } from "../execute/gate/gate.ts";

export type RestartObstacles = NonNullable<NoticeFacts["restartObstacles"]>;

/** What a notice adds to each reason. The others have findings of their own, or end by themselves. */
const ADDITIONS: Partial<Record<GateReasonCode, string>> = {
  MIXED_RELEASES: "",
  CRASHING: "",
  UNEXPECTED_SIZE: ". The gate needs a site file that lists exactly the cluster's members",
};

/** Asks the gate, but only if the members' versions, their number or their recent exits give it something to object to. */
export function gateObstacles(
  { observation, verdict }: Pick<NoticeFacts, "observation" | "verdict">,
  expected: Expected | undefined,
): RestartObstacles {
  const healthy = verdict.databases.filter(({ health }) => health === "ok");
  const databases = observation.databases.filter(({ database, members }) => {
    const { quorum } = healthy.find((one) => one.database === database) ?? {};
    const releases = new Set(members.flatMap((seen) => releaseOf(seen) ?? []));
    if (quorum === undefined) return false;
    const isCrashing = members.some((seen) => whyCrashing(seen, observation.endedMs) !== undefined);
    return releases.size > 1 || quorum.configured !== members.length || isCrashing;
  });
  if (databases.length === 0) return [];
  return gate({ ...observation, databases }, { expected }).reasons.flatMap(({ code, database, text }) =>
    ADDITIONS[code] === undefined ? [] : [{ text: `In ${database}, ${text}${ADDITIONS[code]}`, losesData: false }],
  );
}
