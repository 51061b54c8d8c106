/** Steps that stop, start and check servers. */
import {
  clientRemote,
  DATABASE_NAMES,
  type DatabaseKey,
  folderOf,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { type DiskNeed, ROOM_BYTES } from "./disk-needs.ts";
import { hadFiles } from "../survey/facts.ts";
import type { StepId } from "../plan/step-id.ts";
import { serverRef } from "../plan/server.ts";
import { type Check, NOTHING, type Step, step } from "../plan/step.ts";
import {
  type PlanContext,
  type Target,
  control,
  controlEffects,
  serving,
  targetText,
  wasRunning,
  unlocked,
} from "./context.ts";

/** Stops servers. Undone by starting again those that ran. */
export function stopStep(context: PlanContext, id: StepId, targets: readonly Target[], before: readonly Check[]): Step {
  // A server that finds no file may create a cluster of its own.
  const ran = targets.filter(
    ({ member, key }) =>
      wasRunning(context, member.name, key) &&
      hadFiles(context, member.name, [key]) &&
      context.staysStopped?.some((other) => other.member.name === member.name && other.key === key) !== true,
  );
  return step({
    id,
    phase: "stop",
    title: `Stop ${targetText(targets)}`,
    before,
    do: control(context, targets, "stop"),
    effects: controlEffects(context, targets, "stop"),
    after: targets.flatMap((target): Check[] => [
      unlocked(target),
      { kind: "silent", server: serverRef(target.member, target.key) },
    ]),
    ifDone: "act",
    isDestructive: true,
    undo:
      ran.length === 0
        ? NOTHING
        : {
            kind: "actions",
            title: `Start ${targetText(ran)} with the old database files`,
            before: [],
            actions: control(context, ran, "start", true),
            effects: controlEffects(context, ran, "start"),
          },
  });
}

export function hasRoom({ member, key }: Target): Check {
  return { kind: "space", at: member.name, path: folderOf(member.databases[key].file), bytes: ROOM_BYTES };
}

/** All members of a database in one cluster, caught up. */
export function togetherStep(
  context: PlanContext,
  key: DatabaseKey,
  cid: string | undefined,
  members: readonly SiteMember[] = serving(context.site, key),
): Step {
  const { standalone = [] } = context;
  const claim = standalone.includes(key)
    ? "is running"
    : `has one leader and ${plural(members.length, "member")} connected and caught up`;
  return step({
    id: `verify.${key}`,
    phase: "verify",
    title: `Verify that ${DATABASE_NAMES[key]} ${claim}`,
    after: [{ kind: "together", servers: members.map((member) => serverRef(member, key, standalone)), cid }],
    during: members.map((member) => hasRoom({ member, key })),
    waitMs: context.connectMs,
    acts: false,
  });
}

/** What the hosts must still be when the restore begins. */
export function preflightStep(targets: readonly Target[], needs: readonly DiskNeed[]): Step {
  const members = [...new Set(targets.map(({ member }) => member.name))];
  return step({
    id: "preflight",
    phase: "preflight",
    title: `Check access, directory permissions and free disk space on ${members.join(", ")}`,
    before: [
      ...members.map((at): Check => ({ kind: "reachable", at })),
      ...targets.map(
        ({ member, key }): Check => ({
          kind: "writable",
          at: member.name,
          path: folderOf(member.databases[key].file),
        }),
      ),
      ...needs.map(({ at, path, bytes }): Check => ({ kind: "space", at, path, bytes })),
    ],
    acts: false,
  });
}

/** Takes a backup of the restored cluster. */
export function backupStep(
  context: PlanContext,
  databases: readonly DatabaseKey[],
  sources: Readonly<Partial<Record<DatabaseKey, string>>> = {},
): Step {
  const remotes = Object.fromEntries(
    databases.map((key) => [key, serving(context.site, key).map((member) => clientRemote(member, key))]),
  );
  return step({
    id: "backup",
    phase: "after",
    title:
      `Take a new backup of ${databases.map((key) => DATABASE_NAMES[key]).join(" and ")}` +
      (Object.keys(sources).length === 0 ? "" : ", and compare it with the restored data"),
    do: [{ kind: "backup", databases, remotes, sources }],
    acts: false,
  });
}

export function clientsStep(count: number): Step {
  return step({
    id: "clients",
    phase: "after",
    title: `Reset the listed clients (${plural(count, "kind")}), so that they accept the new cluster`,
    do: [{ kind: "tell", text: "reset the clients listed in the plan" }],
    acts: false,
  });
}
