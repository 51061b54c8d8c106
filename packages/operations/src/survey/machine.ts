/** One script that shows which machine a member is, and what earlier plans have left in its database folders. */
import { ASIDE } from "../plan/places.ts";
import { RECORD_PREFIX } from "../plan/record.ts";
import type { AsideFile } from "./facts.ts";

/**
 * Its arguments are database files. It reads names and sizes only, and opens no file that the user of the server could have
 * put there, so it is safe with the rights of root.
 */
export const MACHINE_SCRIPT: string = `
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
[ -r /proc/net/fib_trie ] && echo addresses && while read -r first second third; do
  case $first:$third in '|--:') ip=$second ;; /32:LOCAL) echo "ip $ip" ;; esac
done < /proc/net/fib_trie
[ -r /proc/net/if_inet6 ] && while read -r ip _; do echo "ip $ip"; done < /proc/net/if_inet6
for file; do
  folder=\${file%/*} name=\${file##*/}
  echo "file $file"
  stat -L -c "folder %d %i" -- "$folder/"
  stat -c "lock %Y" -- "$folder/.$name.~lock~"
  for record in "$folder/${RECORD_PREFIX}"*; do [ -f "$record" ] && echo records; break; done
  for aside in "$folder/${ASIDE}"????????/*/"$name" "$folder/.${ASIDE}"????????/*/"$name"; do
    part=\${aside#"$folder/"} part=\${part%/*}
    case $part in *[!0-9a-z/.-]*) continue ;; esac
    [ -f "$aside" ] && ! [ -L "$aside" ] && stat -c "aside $part %s %Y" -- "$aside"
  done
done 2>/dev/null
exit 0`;

export interface FolderReport {
  readonly place: string | undefined;
  readonly firstUsedMs: number | undefined;
  readonly hasRecords: boolean;
  /** `folder`: the name of the plan's folder. */
  readonly aside: readonly (Omit<AsideFile, "path"> & { readonly folder: string })[];
}

export interface MachineReport {
  readonly ipAddresses: readonly string[] | undefined;
  /** By the path of the database file. */
  readonly folders: ReadonlyMap<string, FolderReport>;
}

/** Parses what the script prints. Whatever it has left out is not known. */
export function parseMachine(text: string): MachineReport {
  const [head = "", ...parts] = text.split(/^file /m);
  // Cloned machines share their machine id and their inodes, but each start of a kernel draws a new boot id.
  const boot = /^boot (\S+)$/m.exec(head)?.[1];
  const folders = parts.map((part): [string, FolderReport] => {
    const [file = ""] = part.split("\n");
    const folder = /^folder (\d+ \d+)$/m.exec(part)?.[1];
    const lock = /^lock (\d+)$/m.exec(part)?.[1];
    const aside = [...part.matchAll(/^aside (\S+-([0-9a-f]{8}))\/(old|ready|new) (\d+) (\d+)$/gm)].map(
      ([, name = "", plan = "", state, size, time]) => ({
        folder: name,
        plan,
        state: state as AsideFile["state"],
        sizeBytes: Number(size),
        modifiedMs: Number(time) * 1_000,
      }),
    );
    const name = file.slice(file.lastIndexOf("/") + 1);
    return [
      file,
      {
        place: boot === undefined || folder === undefined ? undefined : `${boot} ${folder} ${name}`,
        firstUsedMs: lock === undefined ? undefined : Number(lock) * 1_000,
        hasRecords: /^records$/m.test(part),
        aside,
      },
    ];
  });
  const addresses = [...new Set([...head.matchAll(/^ip (\S+)$/gm)].map(([, ip = ""]) => ip))];
  return { ipAddresses: /^addresses$/m.test(head) ? addresses : undefined, folders: new Map(folders) };
}
