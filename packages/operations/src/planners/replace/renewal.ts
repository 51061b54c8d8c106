/** Whether one member may get a new file, by the rules of a recovery, and what the others must do for that. */
import { majorityOf, type SiteMember } from "@ovnha/cluster/core";
import { commandText } from "../../plan/text.ts";
import type { Decision } from "../../steps/decision.ts";
import { judgeOther } from "../../survey/clusters.ts";
import {
  hasAddress,
  isListedAs,
  isSameAddress,
  isWhole,
  type Listed,
  type Server,
  STANDALONE,
} from "../../survey/server.ts";
import { isListed, type Situation } from "../../survey/situation.ts";
import type { Findings } from "../findings.ts";
import { findContradiction } from "../recover/contradictions.ts";
import { isRiskyToGrow, releaseConflict } from "../recover/new-voter.ts";
import { guardNewerFile } from "../recover/newer-file.ts";
import { isCarriedOver } from "../recover/other-clusters.ts";
import { joinAddress } from "./protocol.ts";

/** The members that are connected to the site's own cluster. */
export function connectedIn(situation: Situation): Server[] {
  return situation.servers.filter(
    (server) =>
      isListed(situation, server) && (server.view.row?.connected ?? server.view.status?.state === "cluster member"),
  );
}

/** Returns the decision to renew the member. Undefined if there is no cluster that it could join. */
export function decideRenewal(
  situation: Situation,
  written: SiteMember,
  isNew: boolean,
  findings: Findings,
): Decision | undefined {
  const { key, database, servers, leader, listed, clusterId, timerMs, options } = situation;
  const { name } = written;
  const found = servers.find((other) => other.name === name);
  if (leader === undefined || found === undefined) {
    findings.refuse("NO_QUORUM", `${database} has no leader with a quorum`, "bring it back first: ovnha recover");
    return undefined;
  }
  const voters = connectedIn(situation);
  const address = joinAddress(situation, found, written, voters, findings);
  const member = { ...written, addresses: { ...written.addresses, [key]: address } };
  const server: Server = { ...found, member, movedTo: isSameAddress(found.address, address) ? undefined : address };
  const ids = listed.filter(
    (line) => isSameAddress(line.address, address) || (isListed(situation, found) && isListedAs(found, line)),
  );
  checkQuorum(situation, found, voters, ids, isNew, findings);
  checkIdentity(situation, found, findings);
  const conflict = releaseConflict(situation, found);
  if (conflict !== undefined) findings.refuse(conflict.code, conflict.text, conflict.remedy ?? "");
  if (hasAddress(options.hosts, name, address) === false && server.movedTo !== undefined)
    findings.refuse("ADDRESS", `the host of ${name} does not have the address of ${address}`, "correct the site file");
  if (isNew && ids.length > 0)
    findings.refuse(
      "ADDRESS",
      `${database} already has a server at ${ids[0]?.address}`,
      `if that server is down, run: ovnha recover; to give it up, run: ${commandText(["ovnha", "replace", name])}`,
    );
  if (!ids.every(isWhole))
    findings.refuse(
      "FULL_ID_UNKNOWN",
      `only four digits of the old id of ${name} in ${database} are known`,
      "give access to a member's file in the site file",
    );
  const isVoting = voters.includes(found);
  if (isVoting)
    findings.refuse(
      "STILL_ALIVE",
      `${database}: ${name} is connected to its cluster, so that nothing needs to be replaced`,
      `to replace only its other database: --db ${key === "nb" ? "sb" : "nb"}`,
    );
  const isOther = found.clusterId !== undefined && found.clusterId !== clusterId && !found.isJoining;
  return {
    key,
    database,
    clusterId,
    servers,
    works: true,
    timerMs,
    givenUp: isOther ? [server] : [],
    repair: { first: [], later: [], ghosts: [], renewals: [{ server, ids, isVoting }], voters },
    proved: [...new Set([...voters.map((voter) => voter.name), name])],
    problems: [],
    losses: [],
    questions: [],
  };
}

function checkQuorum(
  { key, database, servers, listed }: Situation,
  target: Server,
  voters: readonly Server[],
  ids: readonly Listed[],
  isNew: boolean,
  findings: Findings,
): void {
  const live = voters.filter((voter) => voter !== target);
  const size = listed.length;
  if (live.length < majorityOf(size))
    findings.refuse(
      "NO_QUORUM",
      `${database}: ${live.length} of ${size} configured servers are connected without ${target.name}, and ${majorityOf(size)} must be`,
      "bring another member back first",
    );
  // A wrong address would have the cluster remove a server that works.
  for (const { name, address, member } of live)
    if (!isSameAddress(address, member.addresses[key]))
      findings.refuse(
        "ADDRESS",
        `${name}'s ${database} has the raft address ${address}, and the site file gives ${member.addresses[key]}`,
        "correct the addresses in the site file",
      );
  const others = listed.filter((line) => !ids.includes(line));
  const stranger = others.find(({ address }) =>
    servers.every(({ member }) => !isSameAddress(member.addresses[key], address)),
  );
  const missing = others.find((line) => live.every((voter) => !isListedAs(voter, line)));
  const kick = commandText(["ovnha", "kick", key, (stranger ?? missing)?.address ?? "MEMBER"]);
  if (stranger !== undefined)
    findings.warn(
      "ADDRESS",
      `${database} has a server ${stranger.id.slice(0, 4)} at ${stranger.address}, which the site file does not have`,
      `it counts for the majority; correct the site file, or if its host is gone for good, run: ${kick}`,
    );
  if (ids.length > 0) return;
  // A new host can always wait. A member that returns is only refused if its failure would raise the majority.
  if (live.length >= majorityOf(size) && (isNew ? live.length < size : isRiskyToGrow(live.length, size)))
    findings.refuse(
      "QUORUM_AFTER",
      `${database}: only ${live.length} of ${size} servers are connected, and ${target.name} would count for the majority even if it failed while it joins`,
      `first bring the missing server back, or remove it: ${kick}`,
    );
  if (size % 2 === 1)
    findings.warn(
      "MEMBER_COUNT",
      `${database} will have ${size + 1} members, which survive no more failures than ${size}`,
      "add or remove one more member afterwards",
    );
}

/** No member joins a cluster that a recovery would give up. `whole`: the situation according to all that is known of the site. */
export function checkJoined(whole: Situation, joined: string | undefined, findings: Findings): void {
  const { database, clusterId, accidental } = whole;
  if (joined === undefined || !accidental.includes(joined)) return;
  findings.refuse(
    "AMBIGUOUS",
    `${database}: the other members have cluster ${joined}, which was created on wiped disks; the site's own is ${clusterId}`,
    `to bring that back, run: ovnha recover; if the new one is meant, write its id as expected.clusterIds.${database} into the site file`,
  );
}

/** A replacement gives up only what belongs to the cluster, or has gone into it. */
function checkIdentity(situation: Situation, server: Server, findings: Findings): void {
  const { key, database, servers, listed, leader, options, clusterId: own } = situation;
  const { clusterId = own ?? "", isJoining, name } = server;
  const what = `${database} on ${name}`;
  const { question: doubt } = findContradiction(situation, server) ?? {};
  // The plan stops the server, and waits until no member hears it.
  if (doubt !== undefined && doubt.code !== "NOT_SILENT") {
    findings.refuse(doubt.code, `${database} on ${doubt.text}`, doubt.remedy ?? "ovnha doctor shows the cause");
  } else if (leader === undefined || server.disk === undefined) {
    findings.refuse(
      "NO_FILE",
      `the file of ${what} could not be compared with a leader's log`,
      "ovnha doctor shows the cause",
    );
  } else if (clusterId === own) {
    const lastIndex = Math.max(leader.log.index, (leader.view.status?.log?.end ?? 0) - 1);
    const { question } = guardNewerFile(situation, { server, kind: "renew" }, lastIndex);
    if (question !== undefined && server.view.row?.connected !== true)
      findings.refuse(
        "NEWER_FILE",
        `${database} on ${question.text}`,
        "ovnha recover says how to keep them, or to give them up",
      );
  } else if (!isJoining && server.file?.hasLeft !== true) {
    if (judgeOther(server, servers, listed, {}) === "ended") {
      if (!isCarriedOver(situation, server) && options.rows?.[key]?.[clusterId] !== 0)
        findings.refuse(
          "SECOND_CLUSTER",
          `${what} has cluster ${clusterId}, whose rows are not known to be in cluster ${own}, and they would be set aside`,
          "ovnha recover compares the two clusters",
        );
    }
    // Packages and start scripts make such a database on a new host.
    else if (server.listed.length <= 1)
      findings.refuse(
        "SECOND_CLUSTER",
        `${what} is ${clusterId.startsWith(STANDALONE) ? "a standalone database" : "a cluster of its own"}, and its rows would be set aside`,
        "make sure that no client needs them",
      );
    else
      findings.refuse(
        "NOT_THE_MEMBER",
        `${what} is one of ${server.listed.length} members of cluster ${clusterId}, which may work`,
        "correct the site file, or let it leave that cluster first",
      );
  }
}

/** The other members must keep the quorum of a database that is stopped together with the one that is replaced. */
export function checkNeighbour(situation: Situation, name: string, findings: Findings): void {
  const { database, listed } = situation;
  const connected = connectedIn(situation);
  const others = connected.filter((server) => server.name !== name);
  // A server that is not connected is no part of the quorum.
  if (others.length === connected.length || others.length >= majorityOf(listed.length)) return;
  findings.refuse(
    "NO_QUORUM",
    `stopping ${name} stops its ${database} too, and only ${others.length} of ${listed.length} members of that would stay connected`,
    `bring another member of ${database} back first`,
  );
}
