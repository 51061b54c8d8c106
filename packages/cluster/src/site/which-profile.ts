/** Which profile a machine has, by the paths that exist on it. */
import { DATABASE_KEYS, type DatabaseKey, type LayoutProfile } from "./profile.ts";

/** Leaves out the profiles whose paths exist only in pods. */
export function onHosts(profiles: readonly LayoutProfile[]): LayoutProfile[] {
  return profiles.filter(({ pods }) => pods?.statefulSets === undefined);
}

/** The paths by which profiles are recognized. */
export function pathsOf(profiles: readonly LayoutProfile[]): string[] {
  const paths = profiles.flatMap(({ databases, marks = [] }) => [
    ...DATABASE_KEYS.flatMap((key) => [databases[key].controlSocket, databases[key].file]),
    ...marks,
  ]);
  return [...new Set(paths)];
}

export interface RecognizedProfile {
  readonly profile: LayoutProfile;
  /** The databases whose servers were found. */
  readonly serves: readonly DatabaseKey[];
}

/**
 * Returns the profile with the most paths that exist. Undefined if no profile has a control socket there.
 * `usesTools`: servers are asked through the tool prefix, so their sockets can be in containers, and their files count too.
 */
export function recognizeProfile(
  profiles: readonly LayoutProfile[],
  existing: ReadonlySet<string>,
  usesTools = false,
): RecognizedProfile | undefined {
  let best: (RecognizedProfile & { readonly matches: number }) | undefined;
  for (const profile of profiles) {
    const serves = DATABASE_KEYS.filter((key) => {
      const { controlSocket, file, toolPrefix } = profile.databases[key];
      return existing.has(controlSocket) || (usesTools && toolPrefix.length > 0 && existing.has(file));
    });
    if (serves.length === 0) continue;
    const matches = pathsOf([profile]).filter((path) => existing.has(path)).length;
    if (best === undefined || matches > best.matches) best = { profile, serves, matches };
  }
  return best;
}
