/** What `ovnha gate` and `ovnha backup check-dirs` would say about the members' directories. */
import {
  checkDirectoriesInUse,
  checkIdentityPath,
  type DirectoryInUse,
  isScratchDirectory,
  placesOf,
} from "@ovnha/backup/internal";
import type { NoticeFacts, Observation } from "@ovnha/cluster/core";
import { diskOf, folderOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import type { Reach } from "@ovnha/cluster/internal";

type Directories = NonNullable<NoticeFacts["directories"]>;

/** Begins the check of each member's directories, and returns the function that adds what the observation shows. */
export function askDirectories(reach: Reach): (observation: Observation) => Promise<Directories> {
  const asked = Promise.all(reach.site.members.map((member) => checkMember(reach, member)));
  return async (observation) =>
    (await asked).flat().map((directory) => ({ ...directory, volatileType: volatileTypeOf(directory, observation) }));
}

async function checkMember({ site, targets, signal }: Reach, member: SiteMember): Promise<Directories> {
  const own = [...targets.values()].flat().filter((target) => target.member === member.name && target.host);
  const files = own.flatMap(({ file }) => file ?? []);
  const [runner, first] = [own[0]?.host?.runner, files[0]];
  // Nobody expects a sandbox to last.
  if (runner === undefined || first === undefined || (await isScratchDirectory(folderOf(first)))) return [];
  const directories = directoriesOf(site, member, files);
  const checked = await checkDirectoriesInUse(runner, directories, signal);
  return directories.map(({ rule: { path }, file }, index) => {
    const { findings = [], isFileSystemReadOnly } = checked[index] ?? {};
    if (file === undefined) return { member: member.name, path, warnings: findings };
    // The gate's judgement of a database file is `volatileType`.
    const warnings = [
      ...findings.filter(({ code }) => code !== "VOLATILE"),
      ...checkIdentityPath(site.identity, [file]),
    ];
    return { member: member.name, path, warnings, blocksWrites: isFileSystemReadOnly };
  });
}

function directoriesOf(site: Site, member: SiteMember, files: readonly string[]): DirectoryInUse[] {
  const usual = site.profile.directories.find(({ holds }) => holds === "databases");
  if (usual === undefined) return [];
  const isPod = member.host.kind === "pod";
  // Kubernetes sets the owner and the mode of a volume, and a pod may depend on both.
  const access = isPod ? { owner: undefined, forbiddenMode: 0 } : {};
  // Both databases of a member usually share one directory.
  const ofDatabases = [...Map.groupBy(files, folderOf)].map(([path, [file]]) => ({
    rule: { ...usual, ...access, path },
    file,
  }));
  // A pod does not see its node's other directories.
  const others = isPod ? [] : placesOf(site, member, false, {}).rules.filter(({ holds }) => holds !== "databases");
  return [...ofDatabases, ...others.map((rule) => ({ rule }))];
}

function volatileTypeOf({ member, path }: Directories[number], { databases }: Observation): string | undefined {
  return databases
    .flatMap(({ members }) => members.filter((seen) => seen.member === member).map(diskOf))
    .find((disk) => disk?.isVolatile === true && disk.file !== undefined && folderOf(disk.file.path) === path)?.volume
    ?.type;
}
