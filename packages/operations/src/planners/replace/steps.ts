/** The steps with which one member joins a cluster that works. */
import { DATABASE_NAMES, type SiteMember } from "@ovnha/cluster/core";
import { serverRef } from "../../plan/server.ts";
import { appctl } from "../../plan/site.ts";
import { type Check, type Step, step } from "../../plan/step.ts";
import { stoppedWith } from "../../survey/facts.ts";
import { forgetSteps, moveStep, placeStep, stageStep } from "../../steps/files.ts";
import type { Healthy } from "./check-quorum.ts";
import { fileWord, type PlanContext, type Target, unlocked, workFile } from "../../steps/context.ts";
import { startStep, stopStep, togetherStep } from "../../steps/servers.ts";

/** One database of the member, with the new file in the work folder. */
type Part = Healthy & Target & { readonly from: string };

/** One database after the other, unless one pod runs both: its start script would make the second file in its own way. */
export function replaceSteps(
  context: PlanContext,
  member: SiteMember,
  healthy: readonly Healthy[],
  tolerant: readonly Check[],
): Step[] {
  const parts = healthy.map((found) => ({
    ...found,
    member,
    from: workFile(context, `${found.key}.${fileWord(member.name)}.db`),
  }));
  const isOnePod = parts.some(({ key }) => stoppedWith([member], [key]).length > 0);
  return (isOnePod ? [parts] : parts.map((part) => [part])).flatMap((group, index): Step[] => {
    const id = group.map(({ key }) => key).join(".");
    const lost = group.map(({ key, cid }): Check => ({ kind: "lost", servers: [serverRef(member, key)], cid }));
    return [
      ...group.map((part) => joinStep(context, part)),
      stageStep(context, `send.${id}`, group),
      stopStep(context, `stop.${id}`, group, [...lost, ...group.flatMap(stillConnected), ...tolerant]),
      ...group.flatMap((part) => part.ghosts.map((sid) => removeStep(context, part, sid))),
      moveStep(context, `move.${id}`, group),
      ...(index === 0 ? forgetSteps(context, [member]) : []),
      {
        ...placeStep(context, `place.${id}`, group),
        effects: group.map(({ key, live }) => ({
          type: "join",
          database: DATABASE_NAMES[key],
          member: member.name,
          through: live.map(({ name }) => name),
        })),
      },
      {
        ...startStep(context, `start.${id}`, group, (key) => group.find((part) => part.key === key)?.cid),
        undo: {
          kind: "impossible",
          reason: "the new server may count for the majority by now; ovnha leave removes it",
        },
      },
      // Other members of the site may be down, or may not have joined yet.
      ...group.map(({ key, cid, live }) =>
        togetherStep({ ...context, site: { ...context.site, members: [...live, member] } }, key, cid),
      ),
    ];
  });
}

function stillConnected({ key, live, cid }: Part): Check[] {
  return live.map((other) => ({ kind: "connected", server: serverRef(other, key), cid }));
}

function joinStep({ ids }: PlanContext, { member: { name, addresses }, key, live, cid, from }: Part): Step {
  const address = addresses[key] ?? "";
  const remotes = live.map((other) => other.addresses[key] ?? "");
  return step({
    id: `join.${key}.${name}`,
    phase: "prepare",
    title: `Make the file with which ${name} joins cluster ${cid}, at ${address}`,
    do: [
      { kind: "join-cluster", database: key, member: name, to: from, address, remotes, cid, sid: ids.sid(key, name) },
    ],
    acts: false,
  });
}

function removeStep({ site }: PlanContext, part: Part, sid: string): Step {
  const { key, leader, member } = part;
  const database = DATABASE_NAMES[key];
  return step({
    id: `remove.${key}.${sid}`,
    phase: "remove",
    title: `Let ${leader.name}, which leads ${database}, remove the old server ${sid} of ${member.name}`,
    // If another member is lost in the meantime, the old file may be needed for the majority.
    before: [unlocked(part), ...stillConnected(part)],
    do: [appctl(site, leader.name, database, "cluster/kick", database, sid)],
    effects: [{ type: "kick", database, member: leader.name, serverId: sid }],
    isDestructive: true,
    after: [{ kind: "forgotten", server: serverRef(leader, key), sid }],
    undo: {
      kind: "impossible",
      reason: `server ${sid} was removed from the cluster, and a removed server never comes back (ovsdb(7))`,
    },
  });
}
