/** The POSIX shell scripts of `protect`, and what the first of them reports. Paths and texts are arguments, never code. */
import { KEY_FILE } from "@ovnha/backup/internal";
import type { HostSystem } from "./binary.ts";
import { PROGRAM, UNIT_FOLDER, type UnitSet } from "./units.ts";

/** A unit finds Node.js only in systemd's own path. */
const PRELUDE =
  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C; export PATH LC_ALL; umask 022";
/** Part of the stored format: with the hash of the other lines, this first line shows that a file is as `protect` wrote it. */
const MARK = "# Written by ovnha protect. Put changes into a drop-in; an edited file is no longer updated or removed.";

/** The exit status of a guard's unit whose check has crashed or timed out. */
const GUARD_CRASHED = "75";

/**
 * Arguments: the identity file, and "hash" to hash the program, which takes seconds on a busy host. It changes nothing, and prints
 * lines that begin with a word.
 */
export const SURVEY_SCRIPT: string = `${PRELUDE}
tag() { sed "s|^|$1 |"; }
exec 2>/dev/null
echo "user $(id -u)"
[ -d /run/systemd/system ] || exit 0
echo machine $(uname -n; cat /etc/machine-id /proc/sys/kernel/random/boot_id)
node --version | tag node
[ ! -f ${PROGRAM} ] || echo installed yes
[ "$2" != hash ] || sha256sum < ${PROGRAM} | cut -c-64 | tag program
[ "$(head -c 4 ${PROGRAM} | tail -c 3)" != ELF ] || echo binary yes
uname -m | tag architecture
getconf GNU_LIBC_VERSION
ldconfig -p | grep -F ' => ' | grep -vE '[(](libc6|ELF)[)]' | tr -d '\\t' | cut -d' ' -f1 | tag library
directory=${PROGRAM}; until [ -d "$directory/" ]; do directory=\${directory%/*}; done
stat -f -c 'free %f %S' "$directory/"
findmnt --noheadings --output OPTIONS --target "$directory/" | tail -n 1 | tag mount
date -r ${KEY_FILE} +%s | tag keys
tag identity < "$1"
systemctl list-units --state=active --plain --no-legend 'ovn*' 'kolla-ovn*' | cut -d' ' -f1 | tag active
systemctl list-units --state=failed --plain --no-legend 'ovnha-*' | cut -d' ' -f1 | tag failed
systemctl show --value -p ExecMainStatus ovnha-check-dirs ovnha-check-dirs@nb ovnha-check-dirs@sb | tag guard-status
systemctl show --value -p Environment -p ExecStart ovnha-keep ovnha-backup ovnha-continuous-backup ovnha-metrics |
  grep -oE '(OVNHA_SITE=|XDG_STATE_HOME=|--(site|listen)[ =])[^ ]+' | tag setting
grep -rlF --exclude='.ovnha-*' ${PROGRAM} ${UNIT_FOLDER} | tag runs
grep -rlF --exclude='.ovnha-*' check-dirs ${UNIT_FOLDER} | tag checks
for file in ${UNIT_FOLDER}/*.wants/ovnha-* ${UNIT_FOLDER}/*.requires/ovnha-*; do
  [ ! -L "$file" ] || echo "enabled \${file##*/}"
done
for file in ${UNIT_FOLDER}/ovnha-* /usr/lib/systemd/system/ovnha-*; do
  if [ ! -L "$file" ] && [ "$(head -n 1 "$file")" = "${MARK} $(tail -n +2 "$file" | sha256sum | cut -c-16)" ]
  then tail -n +2 "$file" | tag "text:\${file##*/}"
  elif [ -f "$file" ] || [ -L "$file" ]; then echo "foreign $file"; fi
done
`;

export type HostState = {
  readonly isRoot: boolean;
  /** The same for two ways to one host. Undefined if the host has no systemd; nothing else is known then. */
  readonly machine: string | undefined;
  /** Such as `v26.15.0`. */
  readonly node: string | undefined;
  readonly hasProgram: boolean;
  /** The SHA-256 of the installed program, if the survey has asked for it. */
  readonly program: string | undefined;
  /** The installed program is the single executable. */
  readonly hasBinary: boolean;
  readonly system: HostSystem;
  /** When the off-site key file last changed, to the second. Undefined without the file. */
  readonly keysModifiedMs?: number | undefined;
  /** The text of the identity file; empty without one. */
  readonly identity: string;
  readonly active: readonly string[];
  readonly failed: readonly string[];
  /** In its last run, a disk guard could not finish its check, and has only looked for a wiped disk. */
  readonly hasGuardCrashed: boolean;
  /** The options and variables that name the services' site file, state directory and port, including those of drop-ins. */
  readonly settings: string;
  readonly enabled: readonly string[];
  /** The texts of the units that `protect` wrote, by their names. */
  readonly own: Readonly<Record<string, string>>;
  /** The paths of units with our names that the operator wrote, edited or masked. */
  readonly foreign: readonly string[];
  /** The paths of all units and drop-ins that name the installed program, and of those that name `check-dirs`. */
  readonly usingProgram: readonly string[];
  readonly usingIdentity: readonly string[];
};

/** Reads the output of {@link SURVEY_SCRIPT}. */
export function readHostState(output: string): HostState {
  const lines = (word: string): string[] =>
    output.split("\n").flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  const names = [...new Set(output.match(/(?<=^text:)\S+/gm))];
  const [blocks, blockBytes = 0] = lines("free")[0]?.split(" ").map(Number) ?? [];
  return {
    isRoot: lines("user")[0] === "0",
    machine: lines("machine")[0],
    node: lines("node")[0],
    hasProgram: lines("installed").length > 0,
    program: lines("program")[0],
    hasBinary: lines("binary").length > 0,
    system: {
      architecture: lines("architecture")[0],
      glibc: lines("glibc")[0],
      libraries: lines("library"),
      freeBytes: blocks === undefined ? undefined : blocks * blockBytes,
      mountOptions: lines("mount")[0]?.split(",") ?? [],
    },
    keysModifiedMs: lines("keys").map((seconds) => Number(seconds) * 1_000)[0],
    identity: lines("identity").join("\n"),
    active: lines("active"),
    failed: lines("failed"),
    hasGuardCrashed: lines("guard-status").includes(GUARD_CRASHED),
    settings: lines("setting").join(" "),
    enabled: lines("enabled"),
    own: Object.fromEntries(names.map((name) => [name, `${lines(`text:${name}`).join("\n")}\n`])),
    foreign: lines("foreign"),
    usingProgram: lines("runs"),
    usingIdentity: lines("checks"),
  };
}

/** Returns whether systemd finds a Node.js of at least the version `oldest`. The default is what the whole program needs. */
export function hasNode({ node }: HostState, oldest = "26.15"): boolean {
  const version = node?.match(/\d[\d.]*/)?.[0] ?? "0";
  return version.localeCompare(oldest, "en", { numeric: true }) >= 0;
}

/** Returns whether the host has the single executable, or the Node.js that the npm package's program needs. */
export function hasRuntime(host: HostState, oldestNode?: string): boolean {
  return host.hasBinary || hasNode(host, oldestNode);
}

/** Returns the command that runs a script with arguments, and ends at its first failure. */
export function script(text: string, ...args: readonly string[]): string[] {
  return ["sh", "-ec", `${PRELUDE}\n${text}`, "ovnha", ...args];
}

/** Arguments: the path and the SHA-256; the input is the program. It replaces the old one only after it has run on this host. */
export const PUT_PROGRAM = `
mkdir -p "\${1%/*}"; new=\${1%/*}/new.mjs
trap 'rm -f "$new"' EXIT
cat > "$new"; chmod 755 "$new"
echo "$2  $new" | sha256sum --check --quiet
"$new" --version; sync "$new"; mv "$new" "$1"; sync "\${1%/*}"`;

/** Arguments: the path and the text. A server does not start if a unit that it requires is empty or missing after a power cut. */
export const PUT_UNIT: string = `
new=\${1%/*}/.ovnha-new
trap 'rm -f "$new"' EXIT
printf '%s %s\\n%s' '${MARK}' "$(printf %s "$2" | sha256sum | cut -c-16)" "$2" > "$new"
sync "$new"; mv "$new" "$1"; sync "\${1%/*}"`;

/** Names the hidden hard link that keeps a file during an update. Renaming it back needs no free space. */
const PREVIOUS = `previous() { echo "\${1%/*}/.\${1##*/}.previous"; }`;

/** Arguments of the next three scripts: the paths of the files that an update replaces. */
export const DISCARD_PREVIOUS: string = `${PREVIOUS}
for file; do rm -f "$(previous "$file")"; done`;

export const SAVE_PREVIOUS: string = `${DISCARD_PREVIOUS}
for file; do ln "$file" "$(previous "$file")"; done`;

export const RESTORE_PREVIOUS: string = `${PREVIOUS}
for file; do
  saved=$(previous "$file")
  if [ "$saved" -ef "$file" ]; then rm "$saved"
  elif [ -e "$saved" ]; then mv "$saved" "$file"; sync "\${file%/*}"; fi
done`;

/** Arguments: units. The failed update may have used up their start limit. */
export const RESTART_UNITS = 'systemctl reset-failed "$@" 2>/dev/null || :; systemctl restart "$@"';

/** A server does not start if its drop-in requires a unit whose file is gone. */
const REMOVE_UNITS = `
for file in $2; do
  if grep -rE "^(Requires|Requisite|BindsTo)=.*\${file%.*}" ${UNIT_FOLDER} >&2
  then echo "Cannot remove $file, because the line above requires it. Remove that line first." >&2; exit 1; fi
done
systemctl disable --quiet $1; sync -f ${UNIT_FOLDER}
systemctl reset-failed $1 2>/dev/null || :
cd ${UNIT_FOLDER}; for file in $2; do rm -f "$file" ".$file.previous"; done; systemctl daemon-reload`;

/** Returns the command that disables units, and removes their files only when the links are gone from the disk. It stops no unit. */
export function removeUnits({ units, files }: UnitSet): string[] {
  return script(REMOVE_UNITS, units.join(" "), files.join(" "));
}

/** Arguments: the identity file, and texts that it must contain. */
export const CHECK_IDENTITY = `
file=$1; shift
for id; do grep -qsF "$id" "$file" || { echo "$file does not contain the running server ID $id" >&2; exit 1; }; done`;

const FAIL =
  'fail() { { echo "$1 $2:"; journalctl --quiet --boot --output=cat --lines=25 --unit="$1"; } >&2; exit 1; }';

/** Arguments: units that run once. It returns when they have ended. */
export const RUN_UNITS: string = `${FAIL}
for unit; do systemctl start --quiet "$unit" || fail "$unit" 'did not succeed'; done`;

/** Arguments: the backup's unit, which has just run, and its status file. The unit tolerates a failed upload; an installation does not. */
export const CHECK_UPLOADED: string = `${FAIL}
if [ ! -e "$2" ] || grep -q '"error"' "$2"; then fail "$1" 'could not upload its backups and read one back'; fi`;

/** Arguments: guard units that have just run. A guard also succeeds if its check crashes, but with another exit status. */
export const CHECK_GUARD_RAN: string = `${FAIL}
for unit; do
  [ "$(systemctl show --value -p ExecMainStatus "$unit")" = 0 ] || fail "$unit" 'could not run its check'
done`;

/** Arguments: a unit, and a file that it will write. Without a file, the unit only has to outlast its start. */
export const AWAIT_UNIT: string = `${FAIL}
for second in $(seq 120); do
  sleep 1
  systemctl is-active --quiet "$1" || fail "$1" 'has exited'
  if [ -n "$2" ]; then [ ! -e "$2" ] || exit 0; elif [ "$second" = 3 ]; then exit 0; fi
done
fail "$1" 'has not finished its first check in 2 min'`;

/** Arguments: the continuous backup's unit, its directory, and databases. Files from before this call do not count. */
export const AWAIT_STREAMS: string = `${FAIL}
unit=$1 directory=$2 since=$(date +%s.%N) seconds=0; shift 2
for database; do
  until [ -n "$(find "$directory/" -name "$database-*.stream.json" -newermt "@$since" 2>/dev/null)" ]; do
    systemctl is-active --quiet "$unit" || fail "$unit" 'has exited'
    [ "$seconds" -lt 300 ] || fail "$unit" "has not backed up $database in 5 min"
    sleep 1; seconds=$((seconds + 1))
  done
done`;

const NEEDS_UTF8 = `grep -qI . "$1" || { echo "Cannot edit $1. Save it as UTF-8." >&2; exit 1; }`;

/** Arguments: the site file, and the text to append. */
export const APPEND_TO_SITE: string = `${NEEDS_UTF8}
printf %s "$2" >> "$1"; sync "$1"`;

/** Arguments: the site file, and a sed script. */
export const EDIT_SITE: string = `${NEEDS_UTF8}
sed --in-place --follow-symlinks "$2" "$1"; sync "$1"`;

/** Argument: the continuous backup's stop marker. A missing or full backup disk must not block an undo. */
export const MARK_STOPPED = 'touch "$1" || :';

/** Argument: a file. Its folder is removed too if nothing else is in it. */
export const REMOVE: string = `${DISCARD_PREVIOUS}
rm -f "$1"; rmdir "\${1%/*}" 2>/dev/null || :`;
