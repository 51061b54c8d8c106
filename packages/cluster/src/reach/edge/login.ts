/** Finds out how commands must run on a host, so that they reach the sockets and files of its servers. */
import { type Runner, RunnerError } from "@ovnha/runner";
import { DATABASE_KEYS, type LayoutProfile } from "../../site/profile.ts";
import { runnerOfSsh } from "../../site/runner-spec.ts";
import type { MemberFile } from "../../site/site-file.ts";
import { isDirect, runnerOf } from "./runners.ts";

export interface Login {
  readonly runner: Runner;
  /** This process reaches the sockets itself. */
  readonly isDirect: boolean;
  /** Only sudo reaches the sockets or files, and it works. */
  readonly sudo: boolean;
  /** Why sudo does not work although it is needed, with the remedy. */
  readonly refusal?: string;
}

const ASK_MS = 10_000;

/** Arguments: paths. Prints "denied" if this user cannot use one that exists, or cannot see whether it exists. */
const RIGHTS_SCRIPT = `
for path; do
  near=$path
  until [ -e "\${near:-/}" ]; do case $near in */*) near=\${near%/*} ;; *) near=. ;; esac; done
  if [ "$near" = "$path" ]; then [ -r "$path" ] && [ -w "$path" ]; else [ ! -d "\${near:-/}" ] || [ -x "\${near:-/}" ]; fi || echo denied
done
`;

/** Returns the control sockets and database files of some profiles. */
export function pathsToUse(profiles: readonly LayoutProfile[]): string[] {
  const layouts = profiles.flatMap(({ databases }) => DATABASE_KEYS.map((key) => databases[key]));
  return [...new Set(layouts.flatMap(({ controlSocket, file }) => [controlSocket, file]))];
}

/** Tries `sudo -n` if the login user cannot use one of the paths. Without `ssh`, the host is this machine. */
export async function loginAt(
  ssh: MemberFile["ssh"],
  paths: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Login> {
  const spec = ssh === undefined ? { kind: "local" as const } : runnerOfSsh(ssh);
  const plain: Login = { runner: runnerOf(spec), isDirect: isDirect(spec), sudo: false };
  const limits = { timeoutMs: ASK_MS, signal };
  const { stdout } = await plain.runner.run("sh", ["-c", RIGHTS_SCRIPT, "ovnha", ...paths], limits);
  if (!stdout.split("\n").includes("denied")) return plain;
  const withSudo = { ...spec, sudo: true };
  const runner = runnerOf(withSudo);
  try {
    await runner.run("true", [], limits);
    return { runner, isDirect: isDirect(withSudo), sudo: true };
  } catch (error) {
    if (!(error instanceof RunnerError) || (error.code !== "NOT_STARTED" && error.code !== "NOT_FOUND")) throw error;
    return { ...plain, refusal: error.message };
  }
}
