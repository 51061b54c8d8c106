/** The POSIX shell scripts that examine a database file on its host. They change nothing. Paths are arguments, never code. */
import { BOOT_ID_PATH, VERDICT_BYTES_MAX } from "./guard-verdict.ts";
import { RECORD_BYTES_MAX } from "./identity-records.ts";
import { SPACE_FORMAT } from "./usable-space.ts";

/** The format of stat(1) for what changes with every write: id, mode, size and two times. The owner comes last. */
const STAMP = "%d:%i %f %s %Y %z %u";

/**
 * Arguments: the database file, the control socket, the file's stamp at the last reading, the offset up to which it is known, the
 * most bytes to send, and the disk guard's verdict, receipt and admission. Prints lines that begin with a word, up to "end"; see
 * `readHostReport`. If the file has gained bytes, and not too many, a line with an offset follows, and then the bytes from there on.
 * It starts three programs if a server has the file open, and otherwise a dozen, however many servers the host has. Each identity
 * record adds one, and so does each file of the guard.
 */
export const REPORT_SCRIPT: string = `
LC_ALL=C QUOTING_STYLE=literal; export LC_ALL QUOTING_STYLE
file=$1 control=$2 before=$3 known=$4 most=$5 verdict=$6 receipt=$7 admission=$8
die() { printf '%s\\n' "$*" >&2; exit 1; }
tag() { while IFS= read -r line; do printf '%s %s\\n' "$1" "$line"; done; }
finish() {
  echo end
  # The file was opened before stat(1) ran. If it still has the name, the stamp is its own.
  [ "$found" != "$before" ] && [ /proc/self/fd/7 -ef "$file" ] || exit 0
  size=\${found#* * } && size=\${size%% *}
  [ "\${found%% *}" = "\${before%% *}" ] && [ "$size" -gt "$known" ] || known=0
  [ $((size - known)) -le "$most" ] || exit 0
  echo "$known"
  [ "$known" != 0 ] || exec head -c "$size" <&7
  tail -c "+$((known + 1))" <&7 | head -c "$((size - known))"
  exit
}
near=$file rest=
until [ -e "\${near:-/}" ]; do
  [ ! -L "$near" ] || die "$near is a dangling symbolic link"
  rest=/\${near##*/}$rest
  case $near in */*) near=\${near%/*} ;; *) near=. ;; esac
done
real=$near step=$near
case $near/ in [!/]* | *//* | */./* | */../*) ;; *) until [ -z "$step" ] || [ -L "$step" ]; do step=\${step%/*}; done ;; esac
[ -z "$step" ] || real=$(readlink -f -- "$near") || die "$near cannot be resolved"
real=\${real%/}$rest
case $real in *[[:cntrl:]]*) die 'the resolved path contains control characters' ;; esac
name=\${real##*/} folder=\${real%/*}
lock=$folder/.$name.~lock~
printf 'real %s\\n' "$real"
for copy in "$file".backup-[0-9]*; do :; done
case $copy in *[[:cntrl:]]*) ;; *) [ ! -f "$copy" ] || printf 'copy %s\\n' "$copy" ;; esac

lines=
set --
for process in /proc/[0-9]*; do
  read -r command < "$process/comm" && [ "$command" = ovsdb-server ] || continue
  lines="$lines $process/cmdline"
  if [ -r "$process/fd" ] && [ -e "$process/root" ]; then
    set -- "$@" "$process"/fd/*
    [ "$process/root" -ef / ] || [ ! -e "$process/root" ] || echo "contained $process"
  else
    tr '\\0' '\\n' < "$process/cmdline" | while IFS= read -r word; do
      case $word in /*/"$name") [ -e "$word" ] || echo hidden ;; "$name" | */"$name") echo hidden ;; esac
    done
  fi
done 2>/dev/null
holder=
for descriptor; do [ "$descriptor" -ef "$file" ] && holder=$descriptor && break; done

exec 7<&-
[ "$most" = 0 ] || [ ! -f "$file" ] || { command exec 7<"$file"; } 2>/dev/null
if found=$(exec stat -L -c '${STAMP}' -- "$file" 2>&1); then echo "file $found"
else case $found in *'No such file or directory') found=none ;; *) die "$found" ;; esac; fi
exec 2>/dev/null
for kind in site accepted; do
  record=\${file%/*}/.ovnha-$kind.\${file##*/}.json
  [ -f "$record" ] && [ ! -L "$record" ] && text=$(exec head -c ${RECORD_BYTES_MAX} -- "$record") || continue
  case $text in *[[:cntrl:]]*) ;; *) printf '%s %s\\n' "$kind" "$text" ;; esac
done
show() { [ -f "$2" ] && [ ! -L "$2" ] && head -c ${VERDICT_BYTES_MAX} -- "$2" | tag "$1"; }
show guard "$verdict" && read -r boot < ${BOOT_ID_PATH} && echo "boot $boot"
show receipt "$receipt" && stat -c 'used %Y' -- "$receipt"
show admission "$admission"
date '+clock %s'
nearest=$folder
until [ -z "$nearest" ] || [ -d "$nearest" ]; do nearest=\${nearest%/*}; done
[ "$nearest" = "$folder" ] || printf 'ancestor %s/\\n' "$nearest"
stat -f -c 'space %i ${SPACE_FORMAT} %T' -- "$nearest/" /
[ "$found" != none ] || stat -c 'owner %u' -- "$folder/"
# A server had the file open before and after stat(1), so the rest would add nothing.
if [ "$found" != none ] && [ "$holder" -ef "$file" ]; then
  printf 'open %s %s\\n' "\${found%% *}" "$holder"
  finish
fi

command -v grep > /dev/null && command -v ls > /dev/null && [ $# -lt 50000 ] && [ -r /proc/1/comm ] || echo hidden
if locked=$(stat -L -c %d:%i -- "$lock"); then
  echo "lock $locked"
  grep -F ":\${locked#*:} " /proc/locks | tag held
fi
# ovn-ctl keeps the pid file beside the control socket. Zombies and threads of the kernel have no program.
pidfile=\${control%.ctl}.pid pid=
[ ! -f "$pidfile" ] || read -r pid < "$pidfile"
case $pid in '' | *[!0-9]*) ;; *) [ ! -e "/proc/$pid/exe" ] || printf 'pid %s %s\\n' "$pid" "$pidfile" ;; esac
if [ -n "$lines" ]; then
  grep -lzxF -e "$file" -e "$real" $lines | tag named
  grep -lzxF -e "$name" $lines | tag relative
  grep -lzxF -e "--unixctl=$control" $lines | tag controlled
fi
if [ $# -gt 0 ]; then
  # BusyBox has no -q, and never prints control characters.
  ls -dq / > /dev/null && long=-lnq || long=-ln
  ls $long "$@" | grep -F "/.$name.~lock~" | tag link
  stat -L -c 'open %d:%i %n' "$@" | grep -F -e " \${found%% *} " -e " \${locked:-none} "
fi
# The first pid namespace, which sees all processes, always has this number (PROC_PID_INIT_INO).
[ "$(readlink /proc/self/ns/pid)" = 'pid:[4026531836]' ] || {
  echo nested
  tag mount < /proc/self/mountinfo
  [ -z "$control" ] || ! grep -qF -e " $control" /proc/net/unix || echo hidden
}
finish
`;

/** Exit code of {@link SEND_SCRIPT}: another file has the name by now, as after a compaction. */
export const REPLACED = 73;

/** Arguments: the file, its `DEVICE:INODE`, an offset and a length. Prints those bytes. */
export const SEND_SCRIPT: string = `
[ -f "$1" ] || exit ${REPLACED}
exec < "$1"
[ "$(stat -L -c %d:%i /proc/self/fd/0)" = "$2" ] || exit ${REPLACED}
tail -c "+$(($3 + 1))" | head -c "$4"
`;
