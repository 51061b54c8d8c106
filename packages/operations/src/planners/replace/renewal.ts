/** Whether one member may get a new file, by the rules of a recovery, and what the others must do for that. */
import { majorityOf, type SiteMember } from "@ovnha/cluster/internal/core";
import { adviceOf, ovnha } from "@ovnha/cluster/internal";
import { plural } from "@ovnha/client/util/plural";
import { commandText } from "../../plan/text.ts";
import { type Decision, NO_CHANGES, NO_DISCARD, NO_REPORT } from "../../steps/decision.ts";
import { judgeOther } from "../../survey/clusters.ts";
import {
  lastIndexOf,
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
import { FIND_CAUSE, whyNoLeaderStatus } from "../no-leader.ts";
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
    const obstacle = whyNoLeaderStatus(situation.judged);
    findings.refuse(
      "NO_QUORUM",
      obstacle?.text ?? `${database} has no leader with a quorum`,
      obstacle?.remedy === undefined
        ? { text: "recover the cluster first: {command}", command: ovnha("recover") }
        : adviceOf(obstacle),
    );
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
  if (conflict !== undefined) findings.refuse(conflict.code, conflict.text, adviceOf(conflict));
  if (hasAddress(options.hosts, name, address) === false && server.movedTo !== undefined)
    findings.refuse(
      "ADDRESS",
      `the Raft address ${address} uses an IP address that the host of ${name} does not have`,
      { text: "correct the member's address in the site file", needs: "site-file" },
    );
  if (isNew && ids.length > 0)
    findings.refuse(
      "ADDRESS",
      `${database} already has a server at ${ids[0]?.address}`,
      "if that server is down, run `ovnha recover`. To discard its database file and replace it, run: " +
        commandText(["ovnha", "replace", name]),
    );
  if (!ids.every(isWhole))
    findings.refuse(
      "FULL_ID_UNKNOWN",
      `the old server ID of ${name} cannot be removed from ${database}, because only its first four digits are known`,
      {
        text: "configure access to a member's database file in the site file, so that ovnha can read the full ID",
        needs: "site-file",
      },
    );
  const isVoting = voters.includes(found);
  if (isVoting)
    findings.refuse(
      "STILL_ALIVE",
      `${database}: ${name} is connected to the cluster and does not need to be replaced`,
      `if only the member's other database needs to be replaced, select it with --db ${key === "nb" ? "sb" : "nb"}`,
    );
  const isOther = found.clusterId !== undefined && found.clusterId !== clusterId && !found.isJoining;
  return {
    key,
    database,
    clusterId,
    servers,
    works: true,
    timerMs,
    unverified: [],
    isContested: false,
    outcome: {
      kind: "repair",
      ...NO_CHANGES,
      rejoins: [{ server, ids, isVoting }],
      voters,
      connected: [...new Set([...voters.map((voter) => voter.name), name])],
      discard: { ...NO_DISCARD, servers: isOther ? [server] : [] },
      losses: [],
      questions: [],
    },
    report: NO_REPORT,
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
      `${database} has no quorum without ${target.name}: ${live.length} of ${plural(size, "server")} connected, ` +
        `${majorityOf(size)} needed`,
      voters.length === size
        ? { text: "first add members with {command} until there are three", command: ovnha("join", "MEMBER") }
        : { text: "bring another member back first with {command}", command: ovnha("recover") },
    );
  // A wrong address would have the cluster remove a server that works.
  for (const { name, address, member } of live)
    if (!isSameAddress(address, member.addresses[key]))
      findings.refuse(
        "ADDRESS",
        `${database} on ${name} has the Raft address ${address}, but the site file says ${member.addresses[key]}`,
        { text: "correct the addresses in the site file", needs: "site-file" },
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
      `${database} lists server ${stranger.id.slice(0, 4)} at ${stranger.address}, ` +
        "which is not in the site file but counts toward the quorum",
      [
        { text: "correct the site file.", needs: "site-file" },
        `If the host of that server is permanently gone, remove it instead: ${kick}`,
      ],
    );
  if (ids.length > 0) return;
  // A new host can always wait. A member that returns is only refused if its failure would raise the majority.
  if (live.length >= majorityOf(size) && (isNew ? live.length < size : isRiskyToGrow(live.length, size)))
    findings.refuse(
      "QUORUM_AFTER",
      `${database}: ${target.name} cannot join safely with only ${live.length} of ${size} servers connected, ` +
        "because a failed join would still count toward the quorum",
      `first bring the missing server back. If it is permanently gone, remove it with \`${kick}\``,
    );
  if (size % 2 === 1)
    findings.warn(
      "MEMBER_COUNT",
      `${database} will have ${size + 1} members, and will tolerate no more failures than with ${size}`,
      "add or remove one more member afterwards",
    );
}

/** No member joins a cluster that a recovery would give up. `whole`: the situation according to all that is known of the site. */
export function checkJoined(whole: Situation, joined: string | undefined, findings: Findings): void {
  const { database, clusterId, accidental } = whole;
  if (joined === undefined || !accidental.includes(joined)) return;
  findings.refuse(
    "AMBIGUOUS",
    `${database}: the other members are in cluster ${joined}, which was bootstrapped on wiped disks. ` +
      `The original cluster is ${clusterId}`,
    [
      { text: "to bring back the original cluster, run {command}.", command: ovnha("recover") },
      {
        text: `To keep the new cluster instead, set expected.clusterIds.${database} to ${joined} in the site file`,
        needs: "site-file",
      },
    ],
  );
}

/** A replacement gives up only what belongs to the cluster, or has gone into it. */
function checkIdentity(situation: Situation, server: Server, findings: Findings): void {
  const { key, database, leader, options, clusterId: own } = situation;
  const { clusterId = own ?? "", isJoining, name } = server;
  const what = `${database} on ${name}`;
  const { question: doubt } = findContradiction(situation, server) ?? {};
  // The plan stops the server, and waits until no member hears it.
  if (doubt !== undefined && doubt.code !== "NOT_SILENT") {
    findings.refuse(
      doubt.code,
      `${database} on ${doubt.text}`,
      adviceOf(doubt.remedy === undefined ? FIND_CAUSE : doubt),
    );
  } else if (leader === undefined || server.disk === undefined) {
    findings.refuse(
      "NO_FILE",
      `cannot compare ${what} with the leader's Raft log to rule out data loss`,
      `make sure that ovnha can read ${server.member.databases[key].file} on ${name}, then try again`,
    );
  } else if (clusterId === own) {
    const repair = guardNewerFile(situation, { server, kind: "rejoin", problem: "replaced" }, lastIndexOf(leader));
    if (repair.kind === "needs-operator" && server.view.row?.connected !== true)
      findings.refuse("NEWER_FILE", `${database} on ${repair.question.text}`, {
        text: "run {command} to see how to keep or discard these entries",
        command: ovnha("recover"),
      });
  } else if (!isJoining && server.file?.hasLeft !== true) {
    if (judgeOther(server, { ...situation, options: {} }) === "ended") {
      if (!isCarriedOver(situation, server) && options.rows?.[key]?.[clusterId] !== 0)
        findings.refuse(
          "SECOND_CLUSTER",
          `${what} belongs to cluster ${clusterId}, and may have data that cluster ${own} lacks. ` +
            "That data would be discarded (the file is kept)",
          { text: "run {command} to compare the two clusters", command: ovnha("recover") },
        );
    }
    // Packages and start scripts make such a database on a new host.
    else if (server.listed.length <= 1)
      findings.refuse(
        "SECOND_CLUSTER",
        `${what} is ${clusterId.startsWith(STANDALONE) ? "a standalone database" : "a cluster of its own"}, ` +
          "and its data would be discarded (the file is kept)",
        "make sure that no client needs this data",
      );
    else
      findings.refuse(
        "NOT_THE_MEMBER",
        `${what} is one of ${server.listed.length} members of a different cluster, ${clusterId}, which may be in use`,
        [
          { text: "if this is the wrong host, correct the site file.", needs: "site-file" },
          "Otherwise, make the server leave that cluster first",
        ],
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
    `stopping ${name} also stops its ${database} server, ` +
      `which would leave that cluster without a quorum (${others.length} of ${listed.length} connected)`,
    connected.length === listed.length
      ? {
          text: `first add members to ${database} with {command} until there are three`,
          command: ovnha("join", "MEMBER"),
        }
      : { text: `bring another member of ${database} back first with {command}`, command: ovnha("recover") },
  );
}
