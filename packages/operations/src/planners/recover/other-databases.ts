/** Manual repairs for the databases that a recovery does not change, such as those of OVN's interconnection. */
import type { DatabaseVerdict, Finding, MemberView, Observation, Verdict } from "@ovnha/cluster/core";
import { diskOf, groupByCause, type Site, viewDatabase, weightOf } from "@ovnha/cluster/internal/core";
import {
  adviceOf,
  adviceWithout,
  advised,
  recommends,
  type Sentences,
  withFullStop,
  withRemedyOf,
} from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { keyOfDatabase, pathsOf } from "../../plan/site.ts";
import { commandText } from "../../plan/text.ts";
import { flawOf } from "../../survey/file-conditions.ts";
import type { Survey } from "../../survey/survey.ts";
import { aboutMembers } from "./repair.ts";

const MANUAL = '"Repair an interconnection database" in docs/operate/site.md';

/** Returns whether a database is down, split, or lacks a member. */
export function needsRepair({ health, quorum, asked }: DatabaseVerdict): boolean {
  if (health === "warning") return quorum.configured > 0 && quorum.live < Math.max(quorum.configured, asked);
  return health === "critical" || health === "unknown";
}

/** Returns a question for each broken database that the recovery leaves alone. */
export function otherDatabaseQuestions(site: Site, { otherDatabases }: Survey): PlanFinding[] {
  if (otherDatabases === undefined) return [];
  return otherDatabases.verdict.databases.filter(needsRepair).map((verdict) => {
    const causes = groupByCause(verdict.findings)
      .map(({ finding }) => finding)
      .filter((finding) => weightOf(finding) !== "info");
    const titles = causes.map(({ members, title }) => aboutMembers(members, title).text);
    return {
      code: "NOT_HEALTHY",
      text: `${verdict.database} needs a manual repair (${titles.join("; ") || verdict.health})`,
      ...advised(manualRepair(site, otherDatabases.observation, verdict, causes)),
    };
  });
}

/** Replaces each remedy that recommends a command which does not support the finding's database. */
export function withManualRepairs(site: Site, observation: Observation, verdict: Verdict): Verdict {
  const databases = verdict.databases.map((one) => {
    if (keyOfDatabase(one.database) !== undefined) return one;
    const findings = one.findings.map((finding) =>
      recommends(finding, "recover", "replace", "restore", "join")
        ? withRemedyOf(finding, withFullStop(manualRepair(site, observation, one, [finding])))
        : finding,
    );
    return { ...one, findings };
  });
  return { ...verdict, databases };
}

function manualRepair(
  site: Site,
  observation: Observation,
  verdict: DatabaseVerdict,
  causes: readonly Finding[],
): Sentences {
  // A fault outside the database, such as a full disk, must be fixed first. Of other remedies, only the warnings that protect data
  // apply, because the rest forbids the manual steps that these databases need.
  const first = causes.flatMap(({ remedy }) =>
    remedy.kind === "repair" || remedy.kind === "upgrade"
      ? adviceWithout({ remedy }, "recover")
      : adviceOf({ remedy }).filter(({ protects }) => protects === "data"),
  );
  const seen = observation.databases.find(({ database }) => database === verdict.database);
  const steps = seen !== undefined && needsRepair(verdict) ? stepsOf(site, verdict, viewDatabase(seen).members) : [];
  const distinct = new Map(first.map((part) => [part.text, part]));
  return [...distinct.values(), ...steps, `For the full manual procedure, see ${MANUAL}`];
}

function stepsOf(site: Site, verdict: DatabaseVerdict, members: readonly MemberView[]): string[] {
  const { database, quorum, clusterId } = verdict;
  if (quorum.configured === 0) return startSteps(members);
  const leader = members.find(({ member }) => member === verdict.leader?.member);
  if (leader === undefined || quorum.live < quorum.needed)
    return [
      ...startSteps(members),
      "Check the network between the members.",
      "If most files are lost, rebuild the cluster from the most recent file or backup.",
    ];
  const live = quorum.voters.filter(({ liveness, isGhost }) => liveness === "live" && !isGhost);
  const missing = members.filter(({ member }) => !live.some((voter) => voter.member === member));
  const staleIds = quorum.voters.filter(
    ({ isGhost, address }) => isGhost && live.some((one) => one.address === address),
  );
  return [
    ...staleIds.map(
      ({ short }) => `On ${leader.member}, remove the stale server ID with ${kick(site, database, leader, short)}.`,
    ),
    ...missing.flatMap((view) => {
      const disk = diskOf(view.seen);
      const rejoin = rejoinSteps(site, verdict, leader, view);
      if ((view.clusterId ?? disk?.file?.clusterId ?? clusterId) !== clusterId)
        return [
          `Compare the data of ${view.member} and ${leader.member} with \`ovsdb-client dump\`.`,
          `To keep the data of ${view.member}, rebuild the cluster from its file.`,
          `To keep the data of ${leader.member}, ${rejoin}`,
        ];
      const flaw = disk && flawOf(disk);
      if (flaw !== undefined) return `To rejoin ${view.member} (${flaw}), ${rejoin}`;
      return view.hasAnswered
        ? `Check the network and certificates between ${view.member} and ${leader.member}. If they work, rejoin ${view.member}.`
        : `Start or restart the ${database} server on ${view.member}, but only if it still has its database file.`;
    }),
  ];
}

/** A server truncates a corrupt file when it starts, and may bootstrap an empty cluster if it has no file. */
function startSteps(members: readonly MemberView[]): string[] {
  const warnings = members.flatMap(({ member, seen }) => {
    const disk = diskOf(seen);
    const flaw = disk && flawOf(disk);
    return flaw === undefined ? [] : `Do not start ${member} (${flaw}).`;
  });
  return [...warnings, "Start each stopped server that has an intact database file."];
}

function rejoinSteps(site: Site, { database, quorum }: DatabaseVerdict, leader: MemberView, view: MemberView): string {
  const { member } = view;
  const { file, toolPrefix } = pathsOf(site, member, database);
  const disk = diskOf(view.seen);
  const own = view.address ?? disk?.file?.address;
  const listed = quorum.voters
    .filter(({ liveness, isGhost }) => isGhost || liveness !== "live")
    .filter((voter) => voter.member === member || voter.address === own);
  const address = listed[0]?.address ?? own ?? "ITS_RAFT_ADDRESS";
  // The server ID keeps a later repair from overwriting this file.
  const move = quoted(["mv", file, `${file}.${(view.serverId ?? disk?.file?.serverId ?? "old").slice(0, 8)}`]);
  const join = [...toolPrefix, "ovsdb-tool", "join-cluster", file, database, address, leader.address ?? "LEADER"];
  const commands = disk !== undefined && disk.file === undefined ? [quoted(join)] : [move, quoted(join)];
  return [
    `make sure that the ${database} server on ${member} is stopped.`,
    ...listed.map(({ short }) => `On ${leader.member}, run ${kick(site, database, leader, short)}.`),
    `On ${member}, as the server's user, run ${commands.join(" and ")}. Then start the server.`,
  ].join(" ");
}

function kick(site: Site, database: string, leader: MemberView, serverId: string): string {
  const { control, toolPrefix } = pathsOf(site, leader.member, database);
  return quoted([...toolPrefix, "ovs-appctl", "-t", control, "cluster/kick", database, serverId]);
}

function quoted(command: readonly string[]): string {
  return `\`${commandText(command)}\``;
}
