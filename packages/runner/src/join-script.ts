/** The POSIX shell script that runs several commands side by side, and the reader of its reply. */
import { type CommandLine, quote } from "./command-line.ts";

/** Exit code of the script on a host that lacks a program which the script needs. */
export const CANNOT_JOIN = 69;

/**
 * The reply consists of lines `@ NUMBER KIND VALUE`. They are short, so each is written at once and those of different commands
 * do not mix (PIPE_BUF). No file is needed, so a full disk does no harm. A command that hangs delays only its own lines.
 *
 * The processes around a command cost more than most commands, so there are few. Error output is rare, so its encoder starts only
 * when `read` has found some. `read` drops NUL characters of that first line, and `ulimit` ends it if the line never ends.
 * In bash, an inherited TMOUT would end that `read` while the command still runs.
 * Wide lines save writes and parsing; they still fit the smallest buffer of a shell's `echo`, which is 1,024 bytes.
 */
const HEAD = `command -v base64 >/dev/null && command -v head >/dev/null || exit ${CANNOT_JOIN}
exec 4>&1
wide=
base64 -w 960 </dev/null >/dev/null 2>&1 && wide='-w 960'
send() { kind=$1; shift; for line; do echo "@ $n $kind $line"; done >&4; }
output() { send stdout $({ (exec "$@" 2>&3 3>&- 4>&-); echo "@ $n status $?" >&4; } | head -c "$max" | base64 $wide); }
errors() {
  ulimit -t 10 2>/dev/null
  unset TMOUT
  IFS= read -r first && first="$first
"
  [ -z "$first" ] || send stderr $({ printf %s "$first"; head -c "$max"; } | head -c "$max" | base64 $wide)
  echo "@ $n end -"
}
ask() {
  n=$1 max=$2
  shift 2
  output "$@" 3>&1 </dev/null | errors &
}
echo
echo "@ 0 ready -"
`;

type Asked = readonly { readonly line: CommandLine; readonly bytesMax: number }[];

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
  const lines = commands.map(({ line, bytesMax }, index) => {
    const max = Math.min(Math.floor(bytesMax) + 1, 2 ** 31 - 1);
    return `ask ${first + index} ${max} ${line.map(quote).join(" ")}\n`;
  });
  return lines.join("");
}

export interface Frame {
  readonly number: number;
  readonly kind: "ready" | "stdout" | "stderr" | "status" | "end";
  /** Base64 for the outputs. */
  readonly value: string;
}

/** Longer lines are not ours. */
const LINE_MAX = 4_096;

/** Returns a function that takes the reply in chunks. It skips other lines, such as those of a login script. */
export function frameReader(take: (frame: Frame) => void): (chunk: Uint8Array) => void {
  const decoder = new TextDecoder();
  let rest = "";
  return (chunk) => {
    const lines = (rest + decoder.decode(chunk)).split("\n");
    rest = (lines.pop() ?? "").slice(0, LINE_MAX);
    for (const line of lines) {
      const [, number, kind, value] = /^@ (\d+) (ready|stdout|stderr|status|end) (\S+)$/.exec(line) ?? [];
      if (value !== undefined) take({ number: Number(number), kind: kind as Frame["kind"], value });
    }
  };
}
