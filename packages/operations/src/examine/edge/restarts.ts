/** What keeps `ovnha gate` shut although the databases are healthy. */
import type { NoticeFacts } from "@ovnha/cluster/core";
import type { Reach } from "@ovnha/cluster/internal";
import { dangersOfPods } from "../../execute/gate/edge/hosts.ts";
import { gateObstacles, type RestartObstacles } from "../gate-obstacles.ts";

type Judged = Pick<NoticeFacts, "observation" | "verdict">;

/** Begins to read the pods, and returns the function that adds the gate's objections to the databases. */
export function askRestartObstacles({ site, signal }: Reach): (judged: Judged) => Promise<RestartObstacles> {
  // The findings report an API server that does not answer, and pods that are missing.
  const ofPods = dangersOfPods(site, signal).catch(() => []);
  return async (judged) => [
    ...(await ofPods)
      .filter(({ danger }) => danger !== "missing")
      .map(({ danger, text }) => ({ text, losesData: danger === "volume" })),
    ...gateObstacles(judged, site.expected),
  ];
}
