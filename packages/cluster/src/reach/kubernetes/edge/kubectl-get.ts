/** Asks the API server for objects, with one kubectl process. */
import { localRunner, RunnerError } from "@ovnha/runner";
import { kubectlOptions, type PodSpec } from "../../../site/runner-spec.ts";

/** Limit for one `kubectl get`, in ms. */
const GET_MS = 15_000;

/** Returns the objects that `kubectl get WORDS` lists. @throws RunnerError `UNREACHABLE` if it fails. */
export async function kubectlGet(
  at: Omit<PodSpec, "kind">,
  words: readonly string[],
  signal?: AbortSignal,
): Promise<unknown[]> {
  const { kubectl = "kubectl" } = at;
  const args = [...kubectlOptions(at), "get", ...words, "--output=json"];
  const { exitCode, stdout, stderr } = await localRunner().run(kubectl, args, { timeoutMs: GET_MS, signal });
  if (exitCode !== 0) {
    // kubectl logs each failed attempt before it prints the reason.
    const reason = stderr.replace(/^[EW]\d{4} .*\n(?=.)/gm, "").trim();
    // A long list of objects would hide the reason, which names the object if that matters.
    const shown = [kubectl, ...kubectlOptions(at), "get", ...(words.length > 2 ? ["…"] : words)];
    throw new RunnerError("UNREACHABLE", `${shown.join(" ")} failed: ${reason.slice(0, 500)}`);
  }
  if (stdout === "" && words.includes("--ignore-not-found")) return [];
  try {
    const value = JSON.parse(stdout) as { readonly items?: readonly unknown[] };
    return [...(value.items ?? [value])];
  } catch (cause) {
    const shown = JSON.stringify(stdout.slice(0, 100));
    throw new RunnerError(
      "UNREACHABLE",
      `${kubectl} printed ${shown} instead of JSON; check that this command is kubectl`,
      { cause },
    );
  }
}

/** Returns undefined for a failure of kubectl, such as a missing permission, and throws any other error again. */
export function skipUnreadable(error: unknown): undefined {
  if (error instanceof RunnerError && error.code !== "CANCELED") return undefined;
  throw error;
}
