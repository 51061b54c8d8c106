/** Where a member has the directories and files that the directory check examines. */
import {
  type DatabaseKey,
  type DatabaseLayout,
  type DirectoryRule,
  folderOf,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";

export type Places = {
  readonly rules: readonly DirectoryRule[];
  readonly layouts: readonly Pick<DatabaseLayout, "file" | "pidFile">[];
};

/** Returns whether the check runs in the member's pod, and so sees the container instead of the node. */
export function isThroughPod({ host }: SiteMember, isHere: boolean): boolean {
  return !isHere && host.kind === "pod";
}

/** The folders and files to check. A site can keep databases elsewhere than its profile; the rules follow them. */
export function placesOf(
  { profile }: Site,
  member: SiteMember,
  isHere: boolean,
  moved: Readonly<Record<string, string>>,
): Places {
  // The paths of a member in a pod are those that the pod sees.
  const isOnHost = isHere && member.host.kind === "pod";
  const fileOf = (key: DatabaseKey): string => (isOnHost ? profile.databases[key] : member.databases[key]).file;
  // kolla has all its volumes in one folder, so the database's volume shows where the others are.
  const [volumes] = member.serves.flatMap((key) => /^.+(?=\/ovn_[ns]b_db\/_data\/)/.exec(fileOf(key)) ?? []);
  const inVolumes = (path: string): string => relocate(path, volumes ? { "/var/lib/docker/volumes": volumes } : {});
  const usualFolder = (key: DatabaseKey): string => inVolumes(folderOf(profile.databases[key].file));
  const rules = profile.directories.flatMap((usual) => {
    // Kubernetes sets the owner and the mode of a volume, and a pod may depend on both.
    const access = isThroughPod(member, isHere) ? { owner: undefined, forbiddenMode: 0 } : {};
    const rule = { ...usual, ...access, path: inVolumes(usual.path) };
    const keys = (["nb", "sb"] as const).filter((key) => rule.holds === "databases" && usualFolder(key) === rule.path);
    const folders =
      keys.length === 0
        ? [rule.path]
        : member.serves.filter((key) => keys.includes(key)).map((key) => folderOf(fileOf(key)));
    return [...new Set(folders)].map((path) => ({ ...rule, path: relocate(path, moved) }));
  });
  const layouts = member.serves.map((key) => ({
    file: relocate(fileOf(key), moved),
    pidFile: relocate(member.databases[key].pidFile, moved),
  }));
  return { rules, layouts };
}

/** Returns a path below its new folder. The longest folder in `moved` decides. */
function relocate(path: string, moved: Readonly<Record<string, string>>): string {
  const [from, to] =
    Object.entries(moved)
      .filter(([folder]) => path === folder || path.startsWith(`${folder}/`))
      .sort(([a], [b]) => b.length - a.length)[0] ?? [];
  return from === undefined || to === undefined ? path : `${to}${path.slice(from.length)}`;
}
