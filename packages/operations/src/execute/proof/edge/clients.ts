/** What the clients of the databases need after a recovery. A failure is only a note: the proofs that follow decide. */
import { folderOf } from "@ovnha/cluster/internal/core";
import type { RunResult } from "@ovnha/runner";
import type { Context } from "../../edge/context.ts";
import type { Action } from "../../../plan/step.ts";
import { commandText, placeText } from "../../../plan/text.ts";

type Of<K extends Action["kind"]> = Extract<Action, { readonly kind: K }>;

const COMMAND_MS = 60_000;

/** Returns the output of a command that succeeded. @throws its last line otherwise. */
export function outputOf({ exitCode, stdout, stderr }: RunResult): string {
  if (exitCode === 0) return stdout;
  throw new Error((stderr.trim() || stdout.trim()).split("\n").at(-1)?.slice(0, 200) || `exit code ${exitCode}`);
}

/** Works at all places side by side. Returns the places by their result, or by the text for their error. */
async function byResult(
  places: readonly string[],
  { signal }: Context,
  work: (at: string) => Promise<string>,
): Promise<{ readonly where: string; readonly result: string; readonly isFailure: boolean }[]> {
  const ends = await Promise.allSettled(places.map(work));
  signal?.throwIfAborted();
  const results = ends.map((end) => (end.status === "fulfilled" ? end.value : (end.reason as Error).message));
  return [...new Set(results)].map((result) => ({
    where: placeText(places.filter((_at, index) => results[index] === result).join(", ")),
    result,
    isFailure: ends[results.indexOf(result)]?.status === "rejected",
  }));
}

/** Makes a client forget the old cluster. */
export async function resetClient({ who, places, commands }: Of<"reset">, context: Context): Promise<string[]> {
  const groups = await byResult(places, context, async (at) => {
    for (const command of commands) outputOf(await context.host(at).exec(command, { timeoutMs: COMMAND_MS }));
    return "reset";
  });
  const lines = commands.map((command) => `\n  ${commandText(command)}`).join("");
  return groups.map(({ where, result, isFailure }) =>
    isFailure
      ? `${who}: reset failed ${where} (${result}). To reset it manually, run on each affected host or pod:${lines}`
      : `${who}: reset${where === "here" ? "" : ` ${where}`}`,
  );
}

/** Hidden files do not count: an interrupted refill leaves one. */
const LIST = '[ ! -e "$1" ] || ls -- "$1/"';
/** The file appears whole, and `ln` never replaces one that the node agent has written meanwhile. */
const WRITE = `set -e; umask 022; mkdir -p -- "$1"; new=$(mktemp "$1/.ovnha.XXXXXX"); trap 'rm -f -- "$new"' EXIT
cat >"$new"; [ $(wc -c <"$new") -eq "$3" ]; chmod 644 "$new"; sync "$new"; ln -T -- "$new" "$2" || [ -e "$2" ]`;

/** Gives an empty folder its configuration file. Any file in it may belong to another plugin, and keeps the folder as it is. */
export async function refill({ members, template, file }: Of<"refill">, context: Context): Promise<string[]> {
  const folder = folderOf(file);
  const groups = await byResult(members, context, async (at) => {
    const host = context.host(at);
    if (outputOf(await host.run(["sh", "-c", LIST, "ovnha", folder])) !== "") return "left unchanged (not empty)";
    const input = outputOf(await context.tools(at).run(["cat", "--", template]));
    if (input.trim() === "") throw new Error(`${template} is empty`);
    const write = ["sh", "-c", WRITE, "ovnha", folder, file, String(Buffer.byteLength(input))];
    outputOf(await host.exec(write, { input, timeoutMs: COMMAND_MS }));
    return "restored";
  });
  const parts = groups.map(({ where, result, isFailure }) =>
    isFailure
      ? `could not be restored ${where} (${result}). If the directory is empty, copy ${template} into it from the pod`
      : `${result} ${where}`,
  );
  return [`${folder}: ${parts.join("; ")}`];
}
