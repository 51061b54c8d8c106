/** Splits a recovery that keeps the cluster into repairs that `keeper.may` can allow one by one. */
import type { ClusterRepair, Decision, Renewal } from "../steps/decision.ts";
import type { Server } from "../survey/server.ts";
import type { Candidate } from "./types.ts";

export interface RepairPart extends Pick<Candidate, "key" | "decisions"> {
  readonly action: "start" | "remove-ids" | "rejoin";
}

/** Returns whether the server belongs to a cluster that a wiped member has bootstrapped, and that `recover` discards without a flag. */
export function isAccidental({ givenUp = [], accidental = [], empty = [] }: Decision, server: Server): boolean {
  return givenUp.includes(server) && (accidental.includes(server.clusterId ?? "") || empty.includes(server));
}

/** Returns whether the server accepts clients for a cluster other than the site's. */
export function servesOtherCluster({ clusterId }: Decision, server: Server): boolean {
  return server.view.row?.connected === true && server.clusterId !== clusterId;
}

/** Whether the cluster lists an id at the member's address. A server that is joining has one that is not listed yet. */
export function hasPlace({ voters }: ClusterRepair, { ids }: Renewal): boolean {
  return voters.some(({ listed }) => listed.some((line) => ids.some(({ id }) => id.startsWith(line.id))));
}

/** Splits a recovery into single repairs, the most urgent first. A rejoin covers one member. */
export function repairParts(decisions: readonly Decision[]): RepairPart[] {
  const renewals = decisions.flatMap((decision) =>
    (decision.repair?.renewals ?? []).map((renewal) => ({
      name: renewal.server.name,
      servesOtherCluster: servesOtherCluster(decision, renewal.server),
      // Its id and one that is still listed for another host would together raise the majority.
      mustWait:
        decision.repair !== undefined && decision.repair.ghosts.length > 0 && !hasPlace(decision.repair, renewal),
    })),
  );
  const ready = renewals.filter(({ name }) => !renewals.some((other) => other.name === name && other.mustWait));
  const joining = ready.find((one) => one.servesOtherCluster) ?? ready[0];
  const start = part("start", decisions, ({ first, later, voters }) => ({ first, later, voters }));
  const remove = part("remove-ids", decisions, ({ ghosts }, { works }) => (works ? { ghosts } : {}));
  const rejoin = part("rejoin", decisions, (repair, { works }) =>
    works ? { renewals: repair.renewals.filter(({ server }) => server.name === joining?.name) } : {},
  );
  // A client can move to an empty second cluster at any election, and then the two can no longer be made one.
  return joining?.servesOtherCluster === true ? [...rejoin, ...start, ...remove] : [...start, ...remove, ...rejoin];
}

type Picker = (repair: ClusterRepair, decision: Decision) => Partial<ClusterRepair>;

function part(action: RepairPart["action"], all: readonly Decision[], pick: Picker): RepairPart[] {
  const decisions = partOf(all, pick);
  const items = [...new Set(decisions.flatMap(({ repair }) => (repair ? itemsOf(repair) : [])))];
  return items.length === 0 ? [] : [{ action, key: `${action} ${items.sort().join(", ")}`, decisions }];
}

function partOf(all: readonly Decision[], pick: Picker): Decision[] {
  return all.map((decision): Decision => {
    if (decision.repair === undefined) return { ...decision, givenUp: [] };
    const voters = decision.repair.voters.filter(({ state }) => state === "answers");
    const repair = { first: [], later: [], ghosts: [], renewals: [], voters, ...pick(decision.repair, decision) };
    const proved = [...repair.voters, ...repair.renewals.map(({ server }) => server)].map(({ name }) => name);
    // The keeper stops only the server that it renews.
    const givenUp = (decision.givenUp ?? []).filter((server) => repair.renewals.some((one) => one.server === server));
    // A database without a leader is neither waited for nor proved, unless this action gives it one.
    if (decision.works || itemsOf(repair).length > 0) return { ...decision, repair, proved, givenUp };
    const { repair: _repair, proved: _proved, ...rest } = decision;
    return { ...rest, givenUp };
  });
}

function itemsOf({ first, later, ghosts, renewals }: ClusterRepair): string[] {
  const servers = [...first, ...later, ...renewals.map(({ server }) => server)];
  return [...servers.map(({ name }) => name), ...ghosts.map(({ id }) => id.slice(0, 8))];
}
