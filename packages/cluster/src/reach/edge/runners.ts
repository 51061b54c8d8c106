/** Runners for the places that a site names. */
import { joiningRunner, localRunner, type Runner, RunnerError, sshRunner, sudoRunner } from "@ovnha/runner";
import { FilePodRunner } from "../kubernetes/edge/file-pod-runner.ts";
import { HERE, type RunnerSpec, type Site } from "../../site/site.ts";
import { podRunner } from "./pod-runner.ts";
import { placeOf } from "./this-machine.ts";

/** With more, the runner that was made first is forgotten. */
const RUNNERS_MAX = 512;
type Shared = Runner & { readonly forget?: () => void };
const runners = new Map<string, Shared>();

/**
 * Returns the runner for a place. All callers in this process get the same, so that it can join their questions. Each call makes
 * it look for the newest pod again.
 */
export function runnerOf(spec: RunnerSpec): Runner {
  const key = JSON.stringify(spec);
  const runner = runners.get(key) ?? newRunner(spec);
  runner.forget?.();
  runners.set(key, runner);
  for (const old of [...runners.keys()].slice(0, -RUNNERS_MAX)) runners.delete(old);
  return runner;
}

/** Returns whether this process reaches the sockets and files of a place itself, without a command. */
export function isDirect(spec: RunnerSpec): boolean {
  return spec.kind === "local" && (spec.sudo !== true || process.getuid?.() === 0);
}

function newRunner(spec: RunnerSpec): Shared {
  switch (spec.kind) {
    case "local":
      return isDirect(spec) ? localRunner() : joiningRunner(sudoRunner(localRunner()));
    case "ssh":
      return joiningRunner(spec.sudo === true ? sudoRunner(sshRunner(spec)) : sshRunner(spec));
    case "pod": {
      if (spec.filePod !== undefined) return new FilePodRunner(spec, spec.filePod, runnerOf);
      const pod = podRunner(spec);
      return { ...joiningRunner(pod, { keepsShell: true }), forget: pod.forget };
    }
    case "none":
      return unreachable("the member", 'the member has no "ssh" or "pod" setting');
    default:
      return spec satisfies never;
  }
}

/** Refuses every command, so that none meant for another machine runs here. */
function unreachable(name: string, reason: string): Runner {
  return {
    name,
    run: (command) =>
      Promise.reject(
        new RunnerError(
          "NOT_STARTED",
          `${name}: cannot run ${command}, because ${reason}; add one of these settings to the site file, for example "ssh: root@10.0.0.1"`,
        ),
      ),
  };
}

/** Returns one runner for each place where commands run: the host of each member by name, and `here`. */
export function hostRunners(site: Site): Readonly<Record<string, Runner>> {
  return Object.fromEntries([
    [HERE, runnerOf(site.here)],
    ...site.members.map((member): [string, Runner] => {
      const host = placeOf(member, "host");
      const reason = 'the member has no local address and no "ssh" or "pod" setting';
      return [member.name, host.kind === "none" ? unreachable(`member ${member.name}`, reason) : runnerOf(host)];
    }),
  ]);
}
