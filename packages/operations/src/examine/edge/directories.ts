/** What `ovnha gate` and `ovnha backup check-dirs` would say about the members' database directories. */
import type { CheckFinding } from "@ovnha/backup";
import { checkDirectoryInUse, isScratchDirectory } from "@ovnha/backup/internal";
import type { NoticeFacts, Observation } from "@ovnha/cluster/core";
import { diskOf, folderOf } from "@ovnha/cluster/internal/core";
import type { Reach } from "@ovnha/cluster/internal";

type Directories = NonNullable<NoticeFacts["directories"]>;
type Target = NonNullable<ReturnType<Reach["targets"]["get"]>>[number];

/** Begins the check of each database directory, and returns the function that adds what the observation shows. */
export function askDirectories(reach: Reach): (observation: Observation) => Promise<Directories> {
  const targets = [...reach.targets.values()].flat().filter(({ file, host }) => file && host);
  // Both databases of a member usually share one directory.
  const groups = Map.groupBy(targets, ({ member, file = "" }) => JSON.stringify([member, folderOf(file)]));
  const asked = [...groups.values()].map(async (group) => ({ group, findings: await checkDirectory(reach, group) }));
  return async (observation) =>
    (await Promise.all(asked)).flatMap(({ group, findings }): Directories => {
      const [first] = group;
      if (first === undefined || findings === undefined) return [];
      const disks = observation.databases
        .filter(({ database }) => group.some((target) => target.database === database))
        .flatMap(({ members }) => members.filter(({ member }) => member === first.member).map(diskOf));
      const volatile = disks.find((disk) => disk?.isVolatile === true && disk.file !== undefined);
      return [
        {
          member: first.member,
          path: folderOf(first.file ?? ""),
          volatileType: volatile?.volume?.type,
          warnings: findings.filter(({ code }) => code !== "VOLATILE"),
        },
      ];
    });
}

/** Returns undefined for the directory of a sandbox, which nobody expects to last. */
async function checkDirectory(
  { site, signal }: Reach,
  [target]: readonly Target[],
): Promise<CheckFinding[] | undefined> {
  const { file, host } = target ?? {};
  if (file === undefined || host === undefined || (await isScratchDirectory(folderOf(file)))) return undefined;
  const usual = site.profile.directories.find(({ holds }) => holds === "databases");
  if (usual === undefined) return [];
  // Kubernetes sets the owner and the mode of a volume, and a pod may depend on both.
  const access = host.isPod === true ? { owner: undefined, forbiddenMode: 0 } : {};
  return await checkDirectoryInUse(host.runner, { ...usual, ...access, path: folderOf(file) }, file, signal);
}
