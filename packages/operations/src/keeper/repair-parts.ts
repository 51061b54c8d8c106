/** Splits a recovery that keeps the cluster into repairs that `keeper.may` can allow one by one. */
import {
  changesOf,
  type Decision,
  discardOf,
  type MemberChanges,
  NO_CHANGES,
  type Outcome,
  type Rejoin,
  type Repair,
  votersOf,
} from "../steps/decision.ts";
import type { Server } from "../survey/server.ts";
import type { Candidate } from "./types.ts";

export interface RepairPart extends Pick<Candidate, "key" | "decisions"> {
  readonly action: "start" | "remove-ids" | "rejoin";
}

/** Returns whether the server belongs to a cluster that a wiped member has bootstrapped, and that `recover` discards without a flag. */
export function isAccidental(decision: Decision, server: Server): boolean {
  const { servers, bootstrapped, empty } = discardOf(decision);
  return servers.includes(server) && (bootstrapped.includes(server.clusterId ?? "") || empty.includes(server));
}

/** Returns whether the server accepts clients for a cluster other than the site's. */
export function servesOtherCluster({ clusterId }: Decision, server: Server): boolean {
  return server.view.row?.connected === true && server.clusterId !== clusterId;
}

/** Whether the cluster lists an id at the member's address. A server that is joining has one that is not listed yet. */
export function hasPlace(decision: Decision, { ids }: Rejoin): boolean {
  return votersOf(decision).some(({ listed }) => listed.some((line) => ids.some(({ id }) => id.startsWith(line.id))));
}

/** Splits a recovery into single repairs, the most urgent first. A rejoin covers one member. */
export function repairParts(decisions: readonly Decision[]): RepairPart[] {
  const rejoins = decisions.flatMap((decision) =>
    changesOf(decision).rejoins.map((rejoin) => ({
      name: rejoin.server.name,
      servesOtherCluster: servesOtherCluster(decision, rejoin.server),
      // Its id and one that is still listed for another host would together raise the majority.
      mustWait: changesOf(decision).staleIds.length > 0 && !hasPlace(decision, rejoin),
    })),
  );
  const ready = rejoins.filter(({ name }) => !rejoins.some((other) => other.name === name && other.mustWait));
  const joining = ready.find((one) => one.servesOtherCluster) ?? ready[0];
  const start = part("start", decisions, ({ startFirst, startLater, voters }) => ({ startFirst, startLater, voters }));
  const remove = part("remove-ids", decisions, ({ staleIds }, { works }) => (works ? { staleIds } : {}));
  const rejoin = part("rejoin", decisions, (repair, { works }) =>
    works ? { rejoins: repair.rejoins.filter(({ server }) => server.name === joining?.name) } : {},
  );
  // A client can move to an empty second cluster at any election, and then the two can no longer be made one.
  return joining?.servesOtherCluster === true ? [...rejoin, ...start, ...remove] : [...start, ...remove, ...rejoin];
}

type Picker = (repair: Repair, decision: Decision) => Partial<MemberChanges & Pick<Repair, "voters">>;

function part(action: RepairPart["action"], all: readonly Decision[], pick: Picker): RepairPart[] {
  const decisions = all.map((decision) => ({ ...decision, outcome: partOf(decision, pick) }));
  const items = [...new Set(decisions.map(changesOf).flatMap(itemsOf))];
  return items.length === 0 ? [] : [{ action, key: `${action} ${items.sort().join(", ")}`, decisions }];
}

function partOf(decision: Decision, pick: Picker): Outcome {
  const { outcome, works } = decision;
  if (!("discard" in outcome)) return outcome;
  const discardsNone = { ...outcome.discard, servers: [] };
  if (outcome.kind !== "repair") return { ...outcome, discard: discardsNone };

  const voters = outcome.voters.filter(({ state }) => state === "answers");
  const changes = { ...NO_CHANGES, voters, ...pick(outcome, decision) };
  // A database without a leader is neither waited for nor verified, unless this action gives it one.
  if (!works && itemsOf(changes).length === 0)
    return { kind: "contain", discard: discardsNone, questions: outcome.questions };
  const rejoining = changes.rejoins.map(({ server }) => server);
  // The keeper stops only the server that rejoins.
  const discard = {
    ...outcome.discard,
    servers: outcome.discard.servers.filter((server) => rejoining.includes(server)),
  };
  return { ...outcome, ...changes, connected: [...changes.voters, ...rejoining].map(({ name }) => name), discard };
}

function itemsOf({ startFirst, startLater, staleIds, rejoins }: MemberChanges): string[] {
  const servers = [...startFirst, ...startLater, ...rejoins.map(({ server }) => server)];
  return [...servers.map(({ name }) => name), ...staleIds.map(({ id }) => id.slice(0, 8))];
}
