/** What `ovnha gate` and `ovnha backup check-dirs` would say about the members' directories. */
import {
  checkDirectoriesInUse,
  checkIdentityInUse,
  checkIdentityPath,
  type DirectoryInUse,
  IDENTITY_PATH,
  isScratchDirectory,
  placesOf,
  readIdentityText,
  type ServerInUse,
} from "@ovnha/backup/internal";
import type { NoticeFacts, Observation } from "@ovnha/cluster/core";
import { diskOf, folderOf, serverRowOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import type { Reach } from "@ovnha/cluster/internal";

type Directories = NonNullable<NoticeFacts["directories"]>;
type Finish = (observation: Observation) => Directories;

const WRITABLE_FOR_ALL = 0o002;

/** Begins the check of each member's directories, and returns the function that adds what the observation shows. */
export function askDirectories(reach: Reach): (observation: Observation) => Promise<Directories> {
  const asked = Promise.all(reach.site.members.map((member) => askMember(reach, member)));
  return async (observation) => (await asked).flatMap((finish) => finish(observation));
}

async function askMember({ site, targets, signal }: Reach, member: SiteMember): Promise<Finish> {
  const own = [...targets.values()].flat().filter((target) => target.member === member.name && target.host);
  const files = own.flatMap(({ file }) => file ?? []);
  const [runner, first] = [own[0]?.host?.runner, files[0]];
  if (runner === undefined || first === undefined) return () => [];
  const isSandbox = await isScratchDirectory(folderOf(first));
  const all = directoriesOf(site, member, files);
  const directories = isSandbox ? all.flatMap(inSandbox) : all;
  const { identity = IDENTITY_PATH } = site;
  const [checked, identityText] = await Promise.all([
    checkDirectoriesInUse(runner, directories, signal),
    member.host.kind === "pod" ? undefined : readIdentityText(runner, identity, signal),
  ]);
  return (observation) => {
    const found = directories.map(({ rule: { path }, file }, index): Directories[number] => {
      const { findings = [], isFileSystemReadOnly, isUnread } = checked[index] ?? {};
      if (file === undefined) return { member: member.name, path, warnings: findings, isUnread };
      // The gate's judgement of a database file is `volatileType`.
      const warnings = [
        ...findings.filter(({ code }) => code !== "VOLATILE"),
        ...checkIdentityPath(site.identity, [file]),
      ];
      const volatileType = isSandbox ? undefined : volatileTypeOf(member, path, observation);
      return { member: member.name, path, warnings, blocksWrites: isFileSystemReadOnly, volatileType };
    });
    if (identityText === undefined) return found;
    const warnings = checkIdentityInUse(identity, identityText, runningServers(member, observation));
    return [...found, { member: member.name, path: identity, warnings }];
  };
}

function directoriesOf(site: Site, member: SiteMember, files: readonly string[]): DirectoryInUse[] {
  const { rules } = placesOf(site, member, false, {});
  const usual = rules.find(({ holds }) => holds === "databases");
  if (usual === undefined) return [];
  // Both databases of a member usually share one directory.
  const ofDatabases = [...Map.groupBy(files, folderOf)].map(([path, [file]]) => ({ rule: { ...usual, path }, file }));
  const others = rules.filter(({ holds }) => holds !== "databases");
  return [...ofDatabases, ...others.map((rule) => ({ rule, isInPod: member.host.kind === "pod" }))];
}

/** Nobody expects a sandbox to last. It uses none of the host's directories, and its own have the user's umask. */
function inSandbox({ rule, file }: DirectoryInUse): DirectoryInUse[] {
  if (file === undefined) return [];
  return [{ file, rule: { ...rule, persistent: false, forbiddenMode: rule.forbiddenMode & WRITABLE_FOR_ALL } }];
}

function volatileTypeOf({ name }: SiteMember, path: string, { databases }: Observation): string | undefined {
  return databases
    .flatMap(({ members }) => members.filter((seen) => seen.member === name).map(diskOf))
    .find((disk) => disk?.isVolatile === true && disk.file !== undefined && folderOf(disk.file.path) === path)?.volume
    ?.type;
}

function runningServers({ name }: SiteMember, { databases }: Observation): ServerInUse[] {
  return databases
    .flatMap(({ members }) => members.filter((seen) => seen.member === name))
    .flatMap((seen) => {
      const [row, file] = [serverRowOf(seen), diskOf(seen)?.file];
      return row?.connected === true && file !== undefined ? [{ path: file.path, cid: row.cid, sid: row.sid }] : [];
    });
}
