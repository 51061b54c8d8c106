/** Reads what is installed on this machine and on the members. */
import { Host, IDENTITY_PATH } from "@ovnha/backup/internal";
import { hostRunners } from "@ovnha/cluster/internal";
import { HERE, runnerAt, type Site } from "@ovnha/cluster/internal/core";
import { RunnerError } from "@ovnha/runner";
import { readHostState, SURVEY_SCRIPT } from "../host-scripts.ts";
import type { ProtectedHost } from "../plan.ts";

/** Returns a member's host. `here` is always this machine, where the site file is, whatever that file says about kubectl. */
export function hostAt(site: Site, name: string, signal?: AbortSignal): Host {
  return new Host(name, runnerAt(hostRunners({ ...site, here: { kind: "local" } }), name), signal);
}

/** Returns whether all members share this machine, as those of a sandbox do. */
export function isForPractice({ members }: Site): boolean {
  return members.length > 1 && members.every(({ host }) => host.kind === "local");
}

type SurveyOptions = {
  readonly timeoutMs: number;
  readonly hashesProgram?: boolean;
  readonly signal: AbortSignal | undefined;
};

/** Sends one command to each host. `failures` has a sentence for each host that did not answer. */
export async function readHosts(
  site: Site,
  { timeoutMs, hashesProgram = false, signal }: SurveyOptions,
): Promise<{ readonly hosts: ProtectedHost[]; readonly failures: string[] }> {
  const failures: string[] = [];
  const command = ["sh", "-c", SURVEY_SCRIPT, "ovnha", site.identity ?? IDENTITY_PATH, hashesProgram ? "hash" : ""];
  // A relay has no file to guard.
  const members = site.members.filter(({ serves, relays = [] }) => serves.length > relays.length);
  const answers = [...members, undefined].map(async (member): Promise<ProtectedHost[]> => {
    const name = member?.name ?? HERE;
    try {
      const { stdout, stderr, exitCode } = await hostAt(site, name, signal).exec(command, { timeoutMs });
      if (exitCode === 0) return [{ ...readHostState(stdout), name, member, isHere: member === undefined }];
      failures.push(`Cannot inspect ${name}: ${stderr.trim() || `sh exited with code ${exitCode}`}.`);
    } catch (error) {
      if (!(error instanceof RunnerError) || error.code === "CANCELED") throw error;
      failures.push(`Cannot inspect ${name}: ${error.message}.`);
    }
    return [];
  });
  const hosts = (await Promise.all(answers)).flat();
  const here = hosts.find(({ isHere }) => isHere);
  const same = hosts.find(({ member, machine }) => member && machine !== undefined && machine === here?.machine);
  if (same === undefined) return { hosts, failures };
  const merged = hosts.filter((host) => host !== here).map((host) => ({ ...host, isHere: host === same }));
  return { hosts: merged, failures };
}
