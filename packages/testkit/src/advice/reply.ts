/** Reads the output of `ovnha` as an operator does. It uses only the text and the exit code, so it works with any build. */

/** What a command did, and what it says to do next. Commands are lists of arguments, without "ovnha" and `--site`. */
export type Reply = {
  /** The exit code was 0. */
  readonly isSuccess: boolean;
  /** At least one step of a plan ran. A plan that only waited, and then gave up, does not count. */
  readonly hasActed: boolean;
  /** The instructions, in which the driver looks for manual tasks. */
  readonly text: string;
  /** The command to run now. */
  readonly command?: readonly string[] | undefined;
  /** The command to run after the manual tasks. */
  readonly afterwards?: readonly string[] | undefined;
  /** The command to run only if the operator accepts its conditions. */
  readonly conditional?: readonly string[] | undefined;
};

const CHANGING = [
  "recover",
  "restart",
  "replace",
  "join",
  "leave",
  "kick",
  "timer",
  "convert",
  "restore",
  "drill",
  "undelete",
];
const CONCLUSION = /^(?:What to do:|Needs manual action|Something is wrong;|The state is not known;|ovnha: )/m;
const REFERS_TO_FINDINGS = /advice (?:above|under)|see above/;
/** The remedy of a finding, or a notice with its command. */
const REMEDY = /^ +→ .*|^(?:critical|warning) .*(?:\nCommand:\n.*)?/gm;
const RUNNING_STEP = /^\s*\[\s*\d+\/\d+\]/m;
const CHANGING_STEP = /^\s*\[\s*\d+\/\d+\] (?!Wait|Verify)/m;
const RESTORED_ROWS = /^Done: \d+ rows? restored/m;
const STOPPED = /^Stopped at /m;
const PLACEHOLDER = /^[A-Z]+$/;

/** Reads output that was not wrapped for a terminal. */
export function readReply({ code, output }: { readonly code: number | undefined; readonly output: string }): Reply {
  const text = instructionsIn(output);
  const commandUnder = (heading: string): string[] | undefined => {
    const line = new RegExp(`^(?:${heading}).*\\n {2}ovnha (.*)`, "m").exec(text)?.[1];
    return line === undefined ? undefined : argumentsOf(line);
  };
  const quoted = [...text.matchAll(/`ovnha ([^`]+)`/g)].map(([, line = ""]) => argumentsOf(line));
  const afterwards = commandUnder("When that is done");
  const candidates = [commandUnder("What to do|Run instead"), ...quoted, commandUnder("Command:")];
  return {
    isSuccess: code === 0,
    hasActed: (STOPPED.test(output) ? CHANGING_STEP : RUNNING_STEP).test(output) || RESTORED_ROWS.test(output),
    text,
    command: candidates.find((args) => args !== undefined && isRepair(args) && `${args}` !== `${afterwards}`),
    afterwards,
    conditional: commandUnder("Or, only if"),
  };
}

/** The remedies of the findings count only if the conclusion refers to them, or if there is no conclusion. */
function instructionsIn(output: string): string {
  const start = CONCLUSION.exec(output)?.index ?? output.length;
  const conclusion = output.slice(start);
  if (conclusion !== "" && !REFERS_TO_FINDINGS.test(conclusion)) return conclusion;
  return [...(output.slice(0, start).match(REMEDY) ?? []), conclusion].join("\n");
}

/** The labs add `--site` themselves, and none of their arguments needs quotes. */
function argumentsOf(line: string): string[] {
  return line.replace(/ --site \S+| --yes/g, "").split(" ");
}

function isRepair(args: readonly string[]): boolean {
  return CHANGING.includes(args[0] ?? "") && !args.some((word) => word === "--accept" || PLACEHOLDER.test(word));
}
