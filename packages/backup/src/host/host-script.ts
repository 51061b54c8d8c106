/**
 * The POSIX shell script that works on files of a host. `sh -c` gets it with operations as arguments, so that one command does
 * many of them. Paths are arguments, and never part of the script.
 */

/** Each operation prints one line, unless its comment says otherwise. The first failure ends the script. */
export type FileOperation =
  | readonly ["folder", path: string]
  /** Prints `moved`, `done` if only the target exists, `missing`, or `skipped` if `onlyIf` is given and does not exist. */
  | readonly ["move", from: string, to: string, onlyIf: string]
  | readonly ["remove", path: string]
  /** Prints `yes` or `no`. */
  | readonly ["writable", folder: string]
  /** Prints the SHA-256, or `missing`. */
  | readonly ["hash", path: string]
  /** Writes the input to a new file, compares it, and gives it its name. Prints `done`. */
  | readonly ["put", to: string, sha256: string, mode: string, owner: string]
  /** Gives a file this text and the present time. Prints `done`, or `touched` if the disk has no room for the text. */
  | readonly ["claim", path: string, text: string, sync: "sync" | ""]
  /** Prints `SUFFIX SECONDS TEXT` for each file whose path begins so, also with a dot before its name, with its age by this host's clock; only as the last operation. */
  | readonly ["claims", prefix: string]
  /** Prints the file as it is; only as the last operation. */
  | readonly ["send", path: string]
  /** Prints `INODE|DEVICE` of the lock file of a database and then /proc/locks, or `free`; only as the last operation. */
  | readonly ["lock", path: string];

/** Exit code: a file would have been overwritten. */
export const IN_THE_WAY = 71;
/** Exit code: the received bytes differ from the sent ones. */
export const NOT_THE_SAME = 72;

export const HOST_SCRIPT: string = `
LC_ALL=C; export LC_ALL
umask 077
there() { [ -e "$1" ] || [ -L "$1" ]; }
die() { code=$1; shift; printf '%s\\n' "$*" >&2; exit "$code"; }
flush() { sync -- "$@" 2>/dev/null || sync; }
# OpenSSL uses the processor's SHA instructions, and many builds of sha256sum do not.
sha256_of() { openssl dgst -sha256 -r 2>/dev/null < "$1" || sha256sum < "$1"; }
folder_of() { case $1 in */*) folder=\${1%/*} ;; *) folder=. ;; esac; }
line_of() { dd "if=$1" bs=8192 count=1 2>/dev/null | tr -d '\\000\\n'; }
# Kube-OVN's start script sets mode 600 on the visible folders of plans, and their files would then seem to be missing.
unlock() {
  case $1 in */ovnha-restore-????????/*) ;; *) return ;; esac
  kept=\${1##*/ovnha-restore-} kept=\${1%/ovnha-restore-*}/ovnha-restore-\${kept%%/*}
  [ -x "$kept" ] || [ ! -d "$kept" ] || chmod u+x -- "$kept" || die 1 "cannot access the directory $kept"
}
while [ $# -gt 0 ]; do
  verb=$1; shift
  unlock "$1"
  [ "$verb" != move ] || unlock "$2"
  case $verb in
  folder)
    # The init container of a pod may have no right but chown, and it fails for ever at a folder that it cannot read.
    case $1 in */.ovnha-*) mode=0755 ;; *) mode=0700 ;; esac
    [ -d "$1" ] || mkdir -m "$mode" -- "$1" || [ -d "$1" ] || exit 1
    echo done; shift ;;
  move)
    if [ -n "$3" ] && ! there "$3"; then echo skipped
    elif there "$1"; then
      # Members on one host can share a file, and move it at the same moment.
      there "$2" || mv -n -- "$1" "$2" || { there "$2" && ! there "$1"; } || exit 1
      ! there "$1" || die ${IN_THE_WAY} "cannot move $1, because $2 already exists"
      folder_of "$1"; from=$folder; folder_of "$2"
      flush "$from" "$folder"
      echo moved
    elif there "$2"; then echo done
    else echo missing; fi
    shift 3 ;;
  remove)
    rm -f -- "$1" || exit 1
    echo done; shift ;;
  writable)
    if [ -d "$1" ] && [ -w "$1" ]; then echo yes; else echo no; fi
    shift ;;
  hash)
    if there "$1"; then sum=$(sha256_of "$1") || exit 1; echo "\${sum%% *}"; else echo missing; fi
    shift ;;
  put)
    part=$1.partial
    rm -f -- "$part"
    set -C
    { cat > "$part" && sum=$(sha256_of "$part"); } || { rm -f -- "$part"; exit 1; }
    set +C
    sum=\${sum%% *}
    [ "$sum" = "$2" ] || { rm -f -- "$part"; die ${NOT_THE_SAME} "$1 was corrupted in transfer (SHA-256 $sum, expected $2)"; }
    chmod "$3" "$part" && { chown "$4" "$part" 2>/dev/null || chgrp "\${4#*:}" "$part" 2>/dev/null || [ "$(id -u)" != 0 ]; } ||
      { rm -f -- "$part"; die 1 "the owner of $1 cannot be set to $4"; }
    flush "$part"
    ! there "$1" || { rm -f -- "$part"; die ${IN_THE_WAY} "$1 already exists and will not be overwritten"; }
    mv -n -- "$part" "$1" || exit 1
    folder_of "$1"; flush "$folder"
    echo done; shift 4 ;;
  claim)
    answer=done
    if [ -f "$1" ] && [ "$(line_of "$1")" = "$2" ]; then touch -h -- "$1" || exit 1
    elif (umask 022; set -C; printf '%s\\n' "$2" > "$1.$$") 2>/dev/null; then
      [ -z "$3" ] || flush "$1.$$"
      mv -f -- "$1.$$" "$1" || exit 1
      folder_of "$1"; [ -z "$3" ] || flush "$folder"
    else
      rm -f -- "$1.$$"; answer=touched
      (set -C; : > "$1") 2>/dev/null || { ! [ -L "$1" ] && touch -- "$1"; } || exit 1
    fi
    echo $answer; shift 3 ;;
  claims)
    folder_of "$1"
    [ -r "$folder" ] && [ -x "$folder" ] || die 1 "the directory does not exist, or this user may not read it"
    name=\${1##*/}
    for file in "$1"* "$folder/.$name"*; do
      suffix=\${file##*/} suffix=\${suffix#*"$name"}
      case $suffix in *[!0-9a-f-]*) continue ;; esac
      [ -f "$file" ] && ! [ -L "$file" ] && text=$(line_of "$file") && at=$(stat -c %Y -- "$file" 2>/dev/null) || continue
      printf '%s %s %s\\n' "$suffix" "$(($(date +%s) - at))" "$text"
    done
    exit ;;
  send)
    cat -- "$1"
    exit ;;
  lock)
    real=$1
    ! [ -L "$1" ] || real=$(readlink -f -- "$1") || real=$1
    folder_of "$real"
    lock=$folder/.\${real##*/}.~lock~
    # A server creates the lock file before it locks it.
    if ! there "$lock"; then echo free; exit; fi
    stat -L -c '%i|%d' -- "$lock" && exec < /proc/locks || exit 1
    while IFS= read -r line; do printf '%s\\n' "$line"; done
    exit ;;
  *) die 64 "unknown operation $verb" ;;
  esac
done
`;

/** Returns the arguments of `sh` for these operations. */
export function scriptArguments(operations: readonly FileOperation[]): string[] {
  return ["-c", HOST_SCRIPT, "ovnha", ...operations.flat()];
}
