/** Compares a member's saved identity with its running servers, as the directory check will at their next start. */
import type { Runner } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { compareIdentity, type FileIdentity, parseRemembered } from "../identity.ts";
import { type CheckFinding, identityFinding, unreadableIdentity } from "../verdict.ts";

const COMMAND_MS = 5_000;

/** What a running server reports about the database file at `path`. */
export type ServerInUse = Pick<FileIdentity, "cid" | "sid"> & { readonly path: string };

/** Returns the text of an identity file, or undefined if it is missing or this user may not read it. */
export async function readIdentityText(
  runner: Runner,
  path: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const options = { readsOnly: true, timeoutMs: COMMAND_MS, signal };
  const result = await runner.run("cat", ["--", path], options).catch(() => undefined);
  return result?.exitCode === 0 ? result.stdout : undefined;
}

/** Returns why the check would refuse to start these servers again, or could not use the identity file at `path`. */
export function checkIdentityInUse(path: string, text: string, servers: readonly ServerInUse[]): CheckFinding[] {
  try {
    return parseRemembered(text, path).files.flatMap((before) => {
      const running = servers.find((server) => server.path === before.path);
      const changes = running === undefined ? [] : compareIdentity(before, { ...before, ...running }, path);
      return changes.filter(({ fatal }) => fatal).map((change) => identityFinding(before.path, change));
    });
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    return [unreadableIdentity(path, error.reason)];
  }
}
