/** The places in which ovnha can see data, and what a plan does with them. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../../src/plan/effect.ts";
import type { Plan } from "../../src/plan/plan.ts";
import type { Backups } from "./backups.ts";
import { pathOf, setAsidePath } from "./observation.ts";
import { type ClusterFile, type Data, type Moment, newestLogFirst, type World } from "./world.ts";

export interface Copy {
  /** A `prepared` file has never been served, but can be the last place with the rows of a dump. */
  readonly kind: "in use" | "set aside" | "prepared" | "backup" | "dump";
  /** The member that has the file. */
  readonly member?: string;
  readonly path: string;
  readonly clusterId: string | undefined;
  readonly index: number;
  readonly data: Data;
  /** The last time at which this copy shows that its data was served. */
  readonly served: Moment;
  readonly hasLeader: boolean;
  /** The plan that has prepared the file or set it aside. */
  readonly plan?: string | undefined;
}

/** What a plan does to one database. */
export interface Outcome {
  /** The data with which the site continues, if the plan names any. */
  readonly kept: Copy | undefined;
  readonly isRebuilt: boolean;
  /** The members' files that are moved away, or whose servers are left stopped. */
  readonly removed: readonly Copy[];
}

export function describeCopy(copy: Copy | undefined): string {
  if (copy === undefined) return "nothing";
  const { member, path, data } = copy;
  return `${member === undefined ? "" : `${member}:`}${path} [${data.writes.map(({ batch }) => batch.name).join(" ")}]`;
}

/** Returns all files of a database, the newest log first. */
export function copiesOf(world: World, backups: Backups, key: DatabaseKey): Copy[] {
  const working = world.quorums(key).flatMap(({ members }) => members);
  const onMembers = world.members.flatMap((member) => {
    const { file, aside } = member.disk[key];
    const copy = (kind: Copy["kind"], path: string, file: ClusterFile, plan?: string) => {
      const { clusterId, index, data, lastWrite, created } = file;
      const served = kind !== "prepared" && created.trueMs > lastWrite.trueMs ? created : lastWrite;
      const hasLeader = kind === "in use" && working.includes(member);
      return { kind, member: member.name, path, clusterId, index, data, served, hasLeader, plan, file };
    };
    return [
      ...(file === undefined ? [] : [copy("in use", pathOf(key), file)]),
      ...aside.map((each) =>
        copy(each.state === "ready" ? "prepared" : "set aside", setAsidePath(key, each), each.file, each.plan),
      ),
    ];
  });
  const saved = backups.all(key).map(
    ({ path, data, takenMs, entry }): Copy => ({
      ...{ kind: entry ? "backup" : "dump", path, clusterId: entry?.clusterId, index: entry?.index ?? 0, data },
      ...{ served: { trueMs: takenMs, recordedMs: takenMs }, hasLeader: false },
    }),
  );
  return [...onMembers.sort((a, b) => newestLogFirst(a.file, b.file)), ...saved.reverse()];
}

export function effectsOn(plan: Plan, key: DatabaseKey): StepEffect[] {
  return plan.steps.flatMap(({ effects = [] }) => effects).filter(({ database }) => database === DATABASE_NAMES[key]);
}

/** Reads the outcome from the steps of a plan, and not from its summary. */
export function outcomeOf(world: World, plan: Plan, key: DatabaseKey, copies: readonly Copy[]): Outcome {
  const effects = effectsOn(plan, key);
  const removed = copies.filter(({ kind, member }) => {
    const own = effects.filter((effect) => effect.member === member).map(({ type }) => type);
    const last = own.findLast((type) => type === "start" || type === "stop");
    return kind === "in use" && (own.includes("take file") || last === "stop");
  });
  const source = sourceOf(plan, key, copies);
  if (source !== undefined) return { kept: source, isRebuilt: true, removed };

  const clusterId = plan.clusterIds?.[DATABASE_NAMES[key]] ?? "";
  const inUse = copies.filter((copy) => copy.kind === "in use" && copy.clusterId === clusterId);
  // A keeper stops a cluster in favour of one of which only backups may be left.
  const ofLine = copies
    .filter((copy) => copy.data.line === world.lines.get(clusterId) && copy.kind !== "dump" && !removed.includes(copy))
    .sort((a, b) => b.served.trueMs - a.served.trueMs);
  // Such a plan starts nothing, and the rebuild that follows takes a backup which is ahead of the files.
  const onlyStops = plan.kind === "keeper" && effects.every(({ type }) => type === "stop");
  const ahead = ofLine.find((copy) => onlyStops && copy.clusterId === clusterId && copy.index > (inUse[0]?.index ?? 0));
  const kept = inUse.find(({ hasLeader }) => hasLeader) ?? ahead ?? inUse[0] ?? ofLine[0];
  return { kept, isRebuilt: false, removed };
}

function sourceOf(plan: Plan, key: DatabaseKey, copies: readonly Copy[]): Copy | undefined {
  const actions = plan.steps.flatMap((step) => step.do);
  const convert = actions.filter((action) => action.kind === "convert").find(({ database }) => database === key);
  if (convert === undefined) return undefined;
  const fetch = actions.filter((action) => action.kind === "fetch").find(({ to }) => to === convert.from);
  const source = copies.find(({ member, path }) => member === fetch?.at && path === (fetch ?? convert).from);
  if (source === undefined) throw new Error(`the plan's source ${(fetch ?? convert).from} does not exist`);
  return source;
}
