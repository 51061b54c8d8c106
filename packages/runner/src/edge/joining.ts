/** Sends the questions that are asked of one place at the same moment as one command. */
import { checkArguments } from "../command-line.ts";
import { RunnerError } from "../error.ts";
import { checkRunOptions } from "../safety.ts";
import { frameReader } from "./frames.ts";
import { CANNOT_JOIN, joinScript } from "../join-script.ts";
import { reasonOf } from "../marks.ts";
import type { Runner } from "../types.ts";
import { Question } from "./question.ts";
import { keptShell, type Sent } from "./shell.ts";

/** How long the first question waits for others, in ms. */
const GATHER_MS = 5;
/** With more questions, another command is sent. Each needs a few processes on the host. */
const QUESTIONS_MAX = 32;
/** Exit codes that show that the script can never run there. */
const UNABLE = [CANNOT_JOIN, 126, 127];

/**
 * Returns a runner that sends commands with the option `readsOnly` together, if they are started within a few ms. They run side by
 * side, and each resolves as soon as it has ended. Where `sh`, `head` or `base64` is missing, each is sent alone.
 *
 * `keepsShell`: one shell stays there and takes all such commands, until none has come for 10 s. It does not keep this process
 * running. Use it where each command costs a connection, as with kubectl.
 */
export function joiningRunner(runner: Runner, { keepsShell = false }: { readonly keepsShell?: boolean } = {}): Runner {
  const askShell = keepsShell ? keptShell(runner) : undefined;
  let waiting: Question[] = [];
  let canJoin = true;
  const send = async (questions: readonly Question[]): Promise<void> => {
    if (questions.length > 1 || askShell !== undefined) {
      const { isReady, result } = await (askShell?.(questions) ?? askTogether(runner, questions));
      if (!isReady && UNABLE.includes(result?.exitCode ?? 0)) canJoin = false;
    }
    for (const question of questions) question.askAlone(runner);
  };
  const flush = (): void => {
    const open = waiting.filter(({ isOpen }) => isOpen);
    waiting = [];
    while (open.length > 0) void send(open.splice(0, QUESTIONS_MAX));
  };
  return {
    name: runner.name,
    async run(command, args, options) {
      const mayJoin = options?.readsOnly === true || (keepsShell && options?.isRepeatable === true);
      if (!canJoin || !mayJoin || options.input !== undefined) return runner.run(command, args, options);
      checkArguments(command, args);
      checkRunOptions(options);
      const question = new Question([command, ...args], options);
      if (waiting.push(question) === 1) setTimeout(flush, GATHER_MS);
      return question.answer;
    },
  };
}

/** Leaves the questions open only if the place was reached and the script did not begin. */
async function askTogether(runner: Runner, questions: readonly Question[]): Promise<Sent> {
  let isReady = false;
  const onStdout = frameReader((frame) => {
    if (frame.kind === "ready") isReady = true;
    else questions[frame.number]?.take(frame);
  });
  // If the script still runs only for questions that were given up, it is ended.
  const end = new AbortController();
  void Promise.allSettled(questions.map(({ answer }) => answer)).then((answers) => {
    if (answers.some(({ status }) => status === "rejected")) end.abort();
  });
  try {
    const timeoutMs = Math.max(...questions.map((question) => question.timeoutMs));
    const result = await runner.run("sh", ["-s"], {
      input: joinScript(questions),
      timeoutMs,
      signal: end.signal,
      onStdout,
    });
    if (!isReady) return { isReady, result };
    throw new RunnerError("UNREACHABLE", `${runner.name}: the reply is incomplete: ${reasonOf(result)}`);
  } catch (error) {
    for (const question of questions) question.fail(error);
    return { isReady };
  }
}
