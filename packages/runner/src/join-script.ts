/** The POSIX shell script that runs several commands side by side. */
import { type CommandLine, quote } from "./command-line.ts";

/** Exit code of the script on a host that lacks a program which the script needs. */
export const CANNOT_JOIN = 69;

/**
 * The reply consists of lines `@ NUMBER KIND VALUE`. They are short, so each is written at once and those of different commands
 * do not mix (PIPE_BUF). No file is needed, so a full disk does no harm. A command that hangs delays only its own lines.
 *
 * The processes around a command cost more than most commands, so the shell itself passes on the first short lines, and only the rest
 * gets an encoder. `read` drops NUL characters, and `ulimit` ends it if a line never ends. In bash, an inherited TMOUT would end it
 * while the command still runs. Wide lines save writes and parsing; they still fit the smallest buffer of a shell's `echo`, which is
 * 1,024 bytes.
 *
 * `piped` needs seven processes for a command, and `direct` two. Most shells make a pipe for a here-document, and Linux can open its
 * other end again, so one shell gets both outputs and the exit code. Elsewhere `direct` is `piped`.
 */
const HEAD = `command -v base64 >/dev/null && command -v head >/dev/null || exit ${CANNOT_JOIN}
exec 4>&1
wide=
base64 -w 960 </dev/null >/dev/null 2>&1 && wide='-w 960'
send() { kind=$1; shift; for line; do echo "@ $n $kind $line"; done >&4; }
bytes() { send "$1" $(exec base64 $wide); }
text() {
  ulimit -t 10 2>/dev/null
  unset TMOUT
  LC_ALL=C left=200
  while IFS= read -r line && end=: || end=; [ -n "$line$end" ]; do
    if [ \${#line} -gt 960 ] || [ $((left -= 1)) -lt 0 ]; then
      send "$1" $({ printf "%s\${end:+\\\\n}" "$line"; head -c "$max"; } | head -c "$max" | base64 $wide)
      return
    fi
    printf '%s\\n' "@ $n $1 \${end:-;}$line" >&4
  done
}
output() { send stdout $({ (exec "$@" 2>&3 3>&- 4>&-); echo "@ $n status $?" >&4; } | head -c "$max" | base64 $wide); }
piped() {
  n=$1 max=$2
  shift 2
  output "$@" 3>&1 </dev/null | { text stderr; echo "@ $n end -"; }
}
direct() {
  reader=$1 n=$2 max=$3
  shift 3
  exec 5<<END 6<<END
.
END
.
END
  read -r line <&5; read -r line <&6
  { exec "$@" </dev/null 4>&- 5<&- 6<&- & } >/proc/self/fd/5 2>/proc/self/fd/6
  $reader stdout <&5; exec 5<&-
  text stderr <&6; exec 6<&-
  wait $!
  printf '%s\\n' "@ $n status $?" "@ $n end -"
}
{ [ -p /proc/self/fd/5 ] && true >/proc/self/fd/5; } 2>/dev/null 5<<END || direct() { shift; piped "$@"; }
.
END
echo
echo "@ 0 ready -"
`;

type Asked = readonly { readonly line: CommandLine; readonly bytesMax: number; readonly printsText: boolean }[];

/** Returns the script for some commands. */
export function joinScript(commands: Asked): string {
  // The shell reads a group to its end before it runs any of it, so a script that was cut off runs nothing.
  return `{\n${HEAD}${asks(commands, 0)}wait\nexit\n}\n`;
}

/** Begins a shell that goes on reading. At the end of its input it waits for its commands, so it leaves no orphans in a pod. */
export const SHELL_START: string = `{\n${HEAD}trap wait EXIT\n}\n`;

/** Returns more commands for such a shell, which acknowledges them at once. They are numbered from `first`. */
export function moreCommands(commands: Asked, first: number): string {
  return `{\necho "@ ${first} ready -"\n${asks(commands, first)}wait\n} &\n`;
}

/** Of each output, one byte more than `bytesMax` is sent, which shows that there was too much. */
function asks(commands: Asked, first: number): string {
  const lines = commands.map(({ line, bytesMax, printsText }, index) => {
    const max = Math.min(Math.floor(bytesMax) + 1, 2 ** 31 - 1);
    const way = printsText ? `direct ${Number.isFinite(bytesMax) ? "text" : "bytes"}` : "piped";
    return `${way} ${first + index} ${max} ${line.map(quote).join(" ")}`;
  });
  // The last command needs no shell of its own.
  return `${lines.join(" &\n")}\n`;
}
