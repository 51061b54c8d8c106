/**
 * The initial states of ovn-northd that a simulation considers. A survey cannot see every instance or the lock's queue, so each state
 * assumes the worst about one instance, the suspect: only the lock holder, if there is one, is ahead of it.
 */
import type { Site } from "@ovnha/cluster/internal/core";
import type { Knowledge } from "./known.ts";
import {
  connectedTo,
  type ModelInstance,
  NEW_PROCESS,
  type Northbound,
  NorthdModel,
  type Served,
} from "./northd-model.ts";

/** The name of the instance that every site is assumed to have besides those of its members. */
export const UNSEEN = "a host that ovnha cannot see";

/** What an unreachable member may serve, or may have served until it lost power. */
export const HIDDEN: Northbound = { id: "hidden", index: 1, isWrong: true };

/**
 * Returns the states that agree with the survey, except those in which Southbound is erased without any plan.
 * `known` has every Northbound that an instance may have read, whether or not it is still served.
 */
export function initialModels(
  site: Site,
  knowledge: Knowledge,
  served: Served,
  known: readonly Northbound[],
): NorthdModel[] {
  const names = site.members.map(({ name }) => name);
  const server = served.leaders.find(({ isReal }) => isReal)?.server;
  const models = [...names, UNSEEN].flatMap((name) => {
    const others = server === undefined ? [] : names.filter((other) => other !== name);
    return suspectStates(name, knowledge, served, known).flatMap((suspect) =>
      possibleHolders(others, knowledge).map((holder) => {
        if (holder === undefined || server === undefined) return new NorthdModel([suspect]);
        const model = new NorthdModel([
          suspect,
          { ...NEW_PROCESS, name: holder, isUnlucky: false, southbound: server },
        ]);
        model.lock(server, holder);
        return model;
      }),
    );
  });
  for (const model of models) model.run(served);
  return models.filter(({ erasedBy }) => erasedBy === undefined);
}

/** Undefined stands for a free lock. */
function possibleHolders(names: readonly string[], { northd, northdCaches }: Knowledge): (string | undefined)[] {
  const inState = (...states: readonly string[]): string[] =>
    names.filter((name) => states.includes(northd?.[name] ?? "unknown") && northdCaches?.[name] !== "other");
  const active = inState("active");
  return active.length > 0 ? active : [...inState("cut off", "silent", "unknown"), undefined];
}

function suspectStates(
  name: string,
  knowledge: Knowledge,
  served: Served,
  known: readonly Northbound[],
): ModelInstance[] {
  const state = knowledge.northd?.[name];
  const mode = state === "paused" || state === "stopped" ? state : "running";
  const suspect: ModelInstance = { ...NEW_PROCESS, name, isUnlucky: true, mode };
  if (mode === "stopped") return [suspect];
  const seen = knowledge.northdCaches?.[name];
  const hasDeadSocket = seen === "other" && !served.northbounds.some(({ isWrong }) => isWrong);
  const caches = hasDeadSocket
    ? [{ ...connectedTo(HIDDEN), connection: "silent" as const }]
    : known.filter(({ isWrong }) => seen === undefined || isWrong === (seen === "other")).map(connectedTo);
  // Without a server, the instance connects to the real Southbound.
  const servers = [undefined, ...served.leaders.filter(({ isReal }) => !isReal).map(({ server }) => server)];
  return caches.flatMap((cache) => servers.map((southbound) => ({ ...suspect, ...cache, southbound })));
}
