/** What keeps `ovnha gate` shut although the databases are healthy. */
import type { NoticeFacts } from "@ovnha/cluster/core";
import type { Reach } from "@ovnha/cluster/internal";
import { askUnreadyNodes, dangersOfPods, type UnreadyNode, unlistedServers } from "../../execute/gate/edge/hosts.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { gateObstacles, type RestartObstacles } from "../gate-obstacles.ts";

type Judged = Pick<NoticeFacts, "observation" | "verdict">;

/** `unreadNodes` are the members whose pods the gate would wait for, if those could not be listed. */
export type Restarts = { readonly obstacles: RestartObstacles; readonly unreadNodes: readonly string[] };

/** Begins the questions to the hosts and pods, and returns the function that adds the gate's objections to the databases. */
export function askRestartObstacles({ site, signal }: Reach): (judged: Judged) => Promise<Restarts> {
  const places = placesOf(site, undefined, signal);
  // The findings report an API server that does not answer, and pods that are missing.
  const ofPods = dangersOfPods(site, signal).catch(() => []);
  const selectNodes = askUnreadyNodes(places);
  // The workload decides which servers a StatefulSet's pod has, and the question would cost a process for each pod.
  const hosts = site.profile.pods?.statefulSets === undefined ? site.members : [];
  const ofHosts = Promise.all(hosts.map((member) => unlistedServers(member, hosts, places).catch(() => [])));
  return async (judged) => {
    // During a fault, pods that are not ready are a mere consequence.
    const nodes = judged.verdict.health === "ok" ? await selectNodes(judged.observation) : [];
    const obstacles = [
      ...(await ofPods)
        .filter(({ danger }) => danger !== "missing")
        .map(({ danger, text }) => ({ text, losesData: danger === "volume" })),
      ...nodes.filter(({ isUnread }) => !isUnread).map(asObstacle),
      ...(await ofHosts).flat().map(({ database, text }) => ({ text: `In ${database}, ${text}`, losesData: false })),
      ...gateObstacles(judged, site.expected),
    ];
    return { obstacles, unreadNodes: nodes.filter(({ isUnread }) => isUnread).map(({ name }) => name) };
  };
}

function asObstacle({ name, texts }: UnreadyNode): RestartObstacles[number] {
  const more = texts.length > 1 ? ` (and ${texts.length - 1} more)` : "";
  return { text: `It waits for the pods of ${name} after a restart: ${texts[0]}${more}`, losesData: false };
}
