/** Asks the API server whether it would admit objects, without creating them. */
import { localRunner, type RunResult } from "@ovnha/runner";
import { type Cluster, kubectl, type Manifest } from "../own-pods.ts";
import { type Right, TO_REACH_FILES } from "../rights.ts";
import { missingRights } from "./missing-rights.ts";

/** The API server waits up to 30 s for a webhook. */
const DRY_RUN_MS = 45_000;
const ANSWER_CHARACTERS_MAX = 800;
export const TO_CREATE_PODS: readonly Right[] = [{ verb: "create", resource: "pods", group: "" }];

/**
 * Returns the API server's answer for the first of these pods and Jobs that it rejects. Returns undefined if it admits all of
 * them, cannot be reached, or denies this user the permission; the last two failures have their own messages elsewhere.
 */
export async function rejectionOf(
  at: Cluster,
  objects: readonly Manifest[],
  signal?: AbortSignal,
): Promise<string | undefined> {
  // Each request may wait for the timeout of a dead webhook, so they run in parallel.
  const answers = await Promise.all(objects.map((object) => dryRun(at, object, signal)));
  signal?.throwIfAborted();
  return answers.find((answer) => answer !== undefined);
}

async function dryRun(at: Cluster, object: Manifest, signal: AbortSignal | undefined): Promise<string | undefined> {
  const run = (words: readonly string[], input?: string): Promise<RunResult | undefined> => {
    const [program, ...args] = kubectl(at, ...words);
    return localRunner()
      .run(program, args, { input, timeoutMs: DRY_RUN_MS, signal })
      .catch(() => undefined);
  };
  const created = await run(["create", "--dry-run=server", "--validate=false", "--filename=-"], JSON.stringify(object));
  if (created === undefined || created.exitCode === 0) return undefined;
  // kubectl has one exit code for all failures, so the other causes are ruled out by further requests.
  if ((await missingRights(at, object["kind"] === "Job" ? TO_REACH_FILES : TO_CREATE_PODS)).length > 0)
    return undefined;
  if ((await run(["get", "--raw=/version"]))?.exitCode !== 0) return undefined;
  const answer = created.stderr
    .replace(/^(Warning:|[EW]\d{4}) .*\n/gm, "")
    .replace('error when creating "STDIN": ', "");
  return answer.replace(/\s+/g, " ").trim().slice(0, ANSWER_CHARACTERS_MAX);
}
