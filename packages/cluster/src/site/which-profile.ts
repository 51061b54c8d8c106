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
  /** A unit exists, or a file that no other profile has. Sockets prove nothing: containers share them with their host. */
  readonly isCertain: boolean;
}

/**
 * Returns the profile with the most paths that exist, a certain one first. Undefined if no profile has a control socket there.
 * `usesTools`: servers are asked through the tool prefix, so their sockets can be in containers, and their files and units count too.
 */
export function recognizeProfile(
  profiles: readonly LayoutProfile[],
  existing: ReadonlySet<string>,
  usesTools = false,
): RecognizedProfile | undefined {
  const found = profiles.flatMap((profile) => {
    const marks = (profile.marks ?? []).filter((mark) => existing.has(mark));
    const serves = DATABASE_KEYS.filter((key) => {
      const { controlSocket, file, toolPrefix } = profile.databases[key];
      const container = usesTools ? toolPrefix.at(-1) : undefined;
      if (existing.has(controlSocket)) return true;
      return container !== undefined && (existing.has(file) || marks.some((unit) => unit.includes(container)));
    });
    const ofOthers = pathsOf(profiles.filter((other) => other !== profile));
    const files = serves.map((key) => profile.databases[key].file).filter((file) => !ofOthers.includes(file));
    const isCertain = marks.length > 0 || files.some((file) => existing.has(file));
    const matches = pathsOf([profile]).filter((path) => existing.has(path)).length;
    return serves.length === 0 ? [] : [{ profile, serves, isCertain, matches }];
  });
  return found.sort((a, b) => Number(b.isCertain) - Number(a.isCertain) || b.matches - a.matches)[0];
}
