/** Chooses among the backups that were found in one place. */
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import { type Manifest, mayBeOld } from "../store/manifest.ts";
import { backupOfCompanion } from "../store/names.ts";
import { searchOrder } from "./coverage.ts";
import type { ContinuousEntry } from "./entry.ts";
import type { SiteCatalogue } from "./site-catalogue.ts";

/**
 * `newest`: one of each database, from the newest whole set. `certain`: the same, but a time of modification never decides,
 * because every copy changes it. `newest` adds the most recent files of the continuous backup; `certain` takes those only if
 * there is no backup with a manifest.
 */
export type Wanted = "all" | "newest" | "certain";

export type Choice = {
  readonly paths: readonly string[];
  /** Newer backups that are broken, damaged or without the rest of their set, each as its path and the reason. */
  readonly passedOver: readonly string[];
  /** Those of `paths` that were read from a standby, a relay or a member that was cut off. */
  readonly mayBeOld: readonly string[];
  /** The latest backups of data from which `paths` do not descend. The chosen ones may then be of a bootstrapped cluster. */
  readonly unrelated?: readonly string[];
  /** Newer backups that do not have the site's data, each as its path and the reason. */
  readonly foreign?: readonly string[];
  /** Files without a manifest that were not chosen. */
  readonly leftOut: readonly FoundDatabase[];
  /** Files without a manifest among which only a person can choose. */
  readonly undecided: readonly FoundDatabase[];
};

type Backup = { readonly path: string; readonly manifest: Manifest; readonly damagedAt: string | undefined };
type Broken = { readonly path: string; readonly problem: string };
type Found = {
  continuous?: readonly ContinuousEntry[];
  backups: readonly Backup[];
  broken: readonly Broken[];
  handMade: readonly FoundDatabase[];
};

export const NOTHING: Choice = { paths: [], passedOver: [], mayBeOld: [], leftOut: [], undecided: [] };

/** Like {@link choose}, but passes over the backups that are not the site's. `catalogues` has one for each database. */
export function chooseOwn(
  found: Found,
  catalogues: readonly SiteCatalogue[],
  wanted: Wanted,
  isNamed: boolean,
  atMs?: number,
): Choice {
  const reasons = new Map(catalogues.flatMap((catalogue) => [...catalogue.excluded(atMs)]));
  const isOwn = ({ path }: { readonly path: string }): boolean => !reasons.has(path);
  const own = { ...found, backups: found.backups.filter(isOwn), continuous: found.continuous?.filter(isOwn) ?? [] };
  const choice = choose(own, wanted, isNamed, atMs);
  const skipped = choose(found, wanted, isNamed, atMs).paths.filter((path) => reasons.has(path));
  const isLatest = wanted === "certain" && atMs === undefined;
  return {
    ...choice,
    foreign: skipped.map((path) => `${path}: ${reasons.get(path)}`),
    unrelated: isLatest ? catalogues.flatMap((catalogue) => catalogue.unrelatedTo(choice.paths)?.path ?? []) : [],
  };
}

/** The lists have the newest first. `isNamed`: the operator has named the place, and so accepts files without a manifest. */
export function choose(found: Found, wanted: Wanted, isNamed: boolean, atMs?: number): Choice {
  const { backups, broken, handMade, continuous = [] } = found;
  const periodic = choosePeriodic(found, wanted, isNamed);
  if (continuous.length === 0) return periodic;
  const pathsOf = (streams: readonly ContinuousEntry[]): string[] => streams.map(({ path }) => path);
  const recent = continuous.filter(({ state }) =>
    backups.every(({ manifest }) => Date.parse(manifest.createdAt) <= state.currentMs),
  );
  if (wanted === "all") {
    // A search for a deleted row takes the first file that has it, so the more recent files come first.
    return { ...periodic, paths: [...new Set([...pathsOf(recent), ...periodic.paths, ...pathsOf(continuous)])] };
  }
  // If no file covers the moment, the reader refuses the most recent one, and names the nearest moments.
  const chosen = firstOfEach(searchOrder(continuous, atMs), ({ database }) => database);
  if (wanted === "newest") return { ...periodic, paths: [...periodic.paths, ...pathsOf(chosen)] };
  const hasStoppedEarlier = recent.length === 0 && continuous.every(({ state }) => state.currentMs < (atMs ?? 0));
  if (backups.length > 0 && (atMs === undefined || hasStoppedEarlier)) return periodic;
  const truncated = continuous.flatMap(({ path, trust, problem }) =>
    problem === undefined || trust === "damaged" ? [] : { path, problem },
  );
  const others = [...broken, ...truncated].filter(({ path }) => !pathsOf(chosen).includes(path));
  return { ...NOTHING, paths: pathsOf(chosen), passedOver: brokenSince(others, chosen), leftOut: handMade };
}

function choosePeriodic({ backups, broken, handMade }: Found, wanted: Wanted, isNamed: boolean): Choice {
  const usable = handMade.filter(({ problem }) => problem === undefined);
  const taking = (own: readonly { path: string }[], files: readonly FoundDatabase[]): Choice => {
    const taken = new Set(files);
    const paths = [...own, ...files].map(({ path }) => backupOfCompanion(path) ?? path);
    return { ...NOTHING, paths, leftOut: handMade.filter((file) => !taken.has(file)) };
  };
  if (wanted === "all") {
    const own = [...backups, ...broken];
    // Encrypted copies and packed logs beside good backups must not make every nightly check fail.
    return taking(
      own,
      handMade.filter((file) => own.length === 0 || file.problem === undefined || file.isDamaged),
    );
  }
  if (backups.length > 0) {
    const { chosen, passedOver } = newestWhole(backups);
    const old = chosen.filter(({ manifest }) => mayBeOld(manifest.source)).map(({ path }) => path);
    return { ...taking(chosen, []), passedOver: [...brokenSince(broken, chosen), ...passedOver], mayBeOld: old };
  }
  const newest = firstOfEach(usable, ({ database }) => database);
  const passedOver = brokenSince(broken, []);
  // Older files must not take the place of a broken backup unless the operator names them.
  if (wanted === "certain" && (!isNamed || broken.length > 0 || newest.length < handMade.length))
    return { ...NOTHING, passedOver, undecided: handMade };
  return { ...taking([], usable.length === 0 ? handMade : newest), passedOver };
}

/** A database that is in no whole set gets its newest backup without damage, or else its newest. */
function newestWhole(backups: readonly Backup[]): { chosen: Backup[]; passedOver: string[] } {
  const sound = backups.filter(({ damagedAt }) => damagedAt === undefined);
  const present = new Set(sound.map(({ manifest }) => `${manifest.set.id} ${manifest.database}`));
  const flawOf = ({ manifest: { set }, damagedAt }: Backup): string | undefined => {
    if (damagedAt !== undefined) return `the backup failed verification at ${damagedAt}`;
    const lacking = set.databases.find((database) => !present.has(`${set.id} ${database}`));
    return lacking && `the ${lacking} backup from the same run is missing or damaged`;
  };
  const whole = backups.filter((backup) => flawOf(backup) === undefined);
  const chosen = firstOfEach([...whole, ...sound, ...backups], ({ manifest }) => manifest.database);
  const newer = chosen.flatMap((one) =>
    backups.slice(0, backups.indexOf(one)).filter(({ manifest }) => manifest.database === one.manifest.database),
  );
  return { chosen, passedOver: newer.map((backup) => `${backup.path}: ${flawOf(backup)}`) };
}

/** Names what is broken, unless its name shows that it is older than all of `chosen`. */
export function brokenSince(broken: readonly Broken[], chosen: readonly { readonly path: string }[]): string[] {
  const stampOf = (path: string): string | undefined => /\d{8}T\d{6}\.\d{3}Z(?=[^/]*$)/.exec(path)?.[0];
  const [since = ""] = chosen.map(({ path }) => stampOf(path) ?? "").sort();
  return broken
    .filter(({ path }) => (stampOf(path) ?? since) >= since)
    .map(({ path, problem }) => `${backupOfCompanion(path) ?? path}: ${problem}`);
}

function firstOfEach<T>(items: readonly T[], keyOf: (item: T) => string | undefined): T[] {
  const seen = new Set<string | undefined>();
  return items.filter((item) => !seen.has(keyOf(item)) && seen.add(keyOf(item)));
}
