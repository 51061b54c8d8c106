/** Resolves host names where a server or ovn-northd runs, because this machine may use other DNS servers. */
import { localRunner, type Runner } from "@ovnha/runner";
import { failedNamesIn, type ResolvedNames } from "../host-names.ts";

/** A name that takes longer, in ms, stays unchecked. */
const RESOLVE_MS = 3_000;
/** The exit code of getent(1) for a name that it does not find. */
const NOT_FOUND = 2;
const ADDRESSES_MAX = 4;

/** Resolves the names that a log complains about. Returns undefined, and runs nothing, if there are none. */
export async function lookUpHostNames(
  logText: string,
  runner: Runner | undefined,
  signal: AbortSignal | undefined,
): Promise<ResolvedNames | undefined> {
  const options = { readsOnly: true, timeoutMs: RESOLVE_MS, signal };
  const answers = await Promise.all(
    failedNamesIn(logText).map(async (name): Promise<[string, string[]][]> => {
      const result = await (runner ?? localRunner()).run("getent", ["ahosts", name], options).catch(() => undefined);
      if (result?.exitCode !== 0) return result?.exitCode === NOT_FOUND ? [[name, []]] : [];
      const addresses = new Set(result.stdout.match(/^[\da-f.:]{2,45}(?=\s)/gm));
      return addresses.size === 0 ? [] : [[name, [...addresses].slice(0, ADDRESSES_MAX)]];
    }),
  );
  return answers.flat().length === 0 ? undefined : Object.fromEntries(answers.flat());
}
