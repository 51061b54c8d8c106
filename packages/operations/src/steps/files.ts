/** Steps that change files of the members. */
import { baseName, folderOf } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import { type Action, type Check, type Step, step } from "../plan/step.ts";
import { asideFolder, asideName, hashOf } from "../plan/places.ts";
import type { StepId } from "../plan/step-id.ts";
import { hostFacts } from "../survey/facts.ts";
import { type PlanContext, type Target, effectsOn, inLane, run, targetText, unlocked } from "./context.ts";

function asideOf({ site, id }: PlanContext): string {
  return asideName(site, id);
}

/** Sends the new files to their hosts, beside the old ones: this needs time, and no downtime. */
export function stageStep(
  context: PlanContext,
  id: StepId,
  files: readonly (Target & { readonly from: string })[],
): Step {
  return step({
    id,
    phase: "prepare",
    title: `Upload the new database files: ${targetText(files)}`,
    do: files.flatMap((target) => {
      const { member, key, from } = target;
      const layout = member.databases[key];
      const old = hostFacts(context, member.name, key)?.file;
      const aside = asideFolder(asideOf(context), layout.file);
      const to = staged(context, target);
      const owner = old?.owner ?? context.site.profile.owner;
      const mode = (old?.mode ?? context.site.profile.fileMode) & 0o777;
      return inLane(target, [
        { kind: "folder", at: member.name, path: aside },
        { kind: "folder", at: member.name, path: folderOf(to) },
        { kind: "folder", at: member.name, path: `${aside}/old` },
        { kind: "put", from, at: member.name, to, sha256: hashOf(from), owner, mode },
      ]);
    }),
    undo: {
      kind: "actions",
      title: "Remove the unused new database files",
      before: [],
      actions: files.flatMap((target) =>
        inLane(target, [{ kind: "remove", at: target.member.name, path: staged(context, target) }]),
      ),
    },
  });
}

function staged(context: PlanContext, { member, key }: Target): string {
  const layout = member.databases[key];
  return `${asideFolder(asideOf(context), layout.file)}/ready/${baseName(layout.file)}`;
}

/** How long a server may still run whose file was moved away under it, in ms. */
const STRAY_MS = 1_000;

/** Moves the old files out of the way. */
export function moveStep(
  context: PlanContext,
  id: StepId,
  targets: readonly Target[],
  before: readonly Check[] = [],
): Step {
  const files = ({ member, key }: Target): readonly string[] => {
    const { companions, file } = member.databases[key];
    // The database last: as long as it is in its place, a server that is started finds all files of the member.
    return [...companions, file];
  };
  const old = ({ member, key }: Target, path: string): string =>
    `${asideFolder(asideOf(context), member.databases[key].file)}/old/${baseName(path)}`;
  return step({
    id,
    phase: "move away",
    isDestructive: true,
    title: `Move the old database files to ${asideOf(context)}/old: ${targetText(targets)}`,
    before: [...before, ...targets.map(unlocked)],
    // A server that was started just after that check keeps its moved file open, and would serve beside the new cluster.
    after: targets.map(unlocked),
    waitMs: STRAY_MS,
    ifDone: "act",
    effects: effectsOn(targets, "take file"),
    do: targets.flatMap((target) => {
      const at = target.member.name;
      const aside = asideFolder(asideOf(context), target.member.databases[target.key].file);
      return inLane(target, [
        { kind: "folder", at, path: aside },
        { kind: "folder", at, path: `${aside}/old` },
        ...files(target).map((path): Action => ({ kind: "move", at, from: path, to: old(target, path) })),
      ]);
    }),
    undo: {
      kind: "actions",
      title: `Move the old database files back: ${targetText(targets)}`,
      before: targets.map(unlocked),
      effects: effectsOn(targets, "return file"),
      actions: targets.flatMap((target) =>
        inLane(
          target,
          [...files(target)]
            .reverse()
            .map((path): Action => ({ kind: "move", at: target.member.name, from: old(target, path), to: path })),
        ),
      ),
    },
  });
}

/** Gives the new files their names. `effectOf`: what a new file is. `left`: members whose start script makes the file. */
export function placeStep<T extends Target>(
  context: PlanContext,
  id: StepId,
  targets: readonly T[],
  effectOf: (target: T) => StepEffect,
  left: readonly T[] = [],
): Step {
  const all = [...targets, ...left];
  const scripts = left.length === 0 ? "" : ` (the start script creates the files for ${targetText(left)})`;
  return step({
    id,
    phase: "place",
    title: `Install the new database files${targets.length === 0 ? "" : `: ${targetText(targets)}`}${scripts}`,
    effects: all.map(effectOf),
    // A server that was started meanwhile has made its own file, which is never overwritten.
    do: targets.flatMap((target) => {
      const { member, key } = target;
      const to = member.databases[key].file;
      const more = effectOf(target).type === "join" ? (member.databases[key].beforeJoin ?? []) : [];
      return inLane(target, [
        { kind: "move", at: member.name, from: staged(context, target), to, required: true },
        ...more.map((command) => ({ ...run(member.name, command), folder: folderOf(to) })),
      ]);
    }),
    undo: {
      kind: "actions",
      title: `Move the new database files to ${asideOf(context)}/new: ${targetText(all)}`,
      before: all.map(unlocked),
      effects: effectsOn(all, "take file"),
      actions: all.flatMap((target) => {
        const at = target.member.name;
        const { file, companions } = target.member.databases[target.key];
        const aside = asideFolder(asideOf(context), target.member.databases[target.key].file);
        return inLane(target, [
          { kind: "folder", at, path: aside },
          { kind: "folder", at, path: `${aside}/new` },
          ...[file, ...companions].map(
            (from): Action => ({ kind: "move", at, from, to: `${aside}/new/${baseName(from)}` }),
          ),
        ]);
      }),
    },
  });
}
