/** Runners for the places that a site names. */
import { kubectlRunner, localRunner, type Runner, RunnerError, sshRunner } from "@ovnha/runner";
import { kubectlOptions, type PodSpec } from "../runner-spec.ts";
import { HERE, type RunnerSpec, type Site } from "../site.ts";
import { placeOf } from "./this-machine.ts";

/** Returns the runner for a place. */
export function runnerOf(spec: RunnerSpec): Runner {
  switch (spec.kind) {
    case "local":
      return localRunner();
    case "ssh":
      return sshRunner(spec);
    case "pod":
      return spec.pod === undefined ? podOnNode(spec) : kubectlRunner({ ...spec, pod: spec.pod });
    case "none":
      return unreachable("the member", "it has neither ssh nor pod");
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
          `${name}: ${command} cannot run there: ${reason}; add it to the site file, for example "ssh: root@10.0.0.1"`,
        ),
      ),
  };
}

/** Limit for listing pods, in ms. */
const FIND_MS = 15_000;

/** Returns the output of `kubectl get pods`. @throws RunnerError `UNREACHABLE` if it fails. */
export async function kubectlGetPods(spec: PodSpec, words: readonly string[], signal?: AbortSignal): Promise<string> {
  const { kubectl = "kubectl" } = spec;
  const args = [...kubectlOptions(spec), "get", "pods", ...words];
  const { exitCode, stdout, stderr } = await localRunner().run(kubectl, args, { timeoutMs: FIND_MS, signal });
  if (exitCode === 0) return stdout;
  // kubectl logs each failed attempt before it prints the reason.
  const reason = stderr
    .replace(/^[EW]\d{4} .*\n(?=.)/gm, "")
    .trim()
    .slice(0, 500);
  throw new RunnerError("UNREACHABLE", `${kubectl} ${args.join(" ")} failed: ${reason}`);
}

/** The pod was deleted or evicted. Only then is it certain that a command did not run, and safe to repeat it. */
const POD_IS_GONE = /\(NotFound\)|in a completed pod/;

/** Runs commands in the newest pod with the labels on a node. A restart gives the pod a new name. */
function podOnNode(spec: PodSpec): Runner {
  const { selector = "", node = "" } = spec;
  let found: Runner | undefined;
  const find = async (signal: AbortSignal | undefined): Promise<Runner> => {
    const which = [`--selector=${selector}`, `--field-selector=spec.nodeName=${node}`];
    const stdout = await kubectlGetPods(
      spec,
      [...which, "--sort-by=.metadata.creationTimestamp", "--output=name"],
      signal,
    );
    const names = stdout.split("\n").flatMap((line) => /^pod\/(\S+)$/.exec(line)?.[1] ?? []);
    const pod = names.at(-1);
    if (pod === undefined)
      throw new RunnerError("UNREACHABLE", `no pod with the labels ${selector} runs on node ${node}`);
    return kubectlRunner({ ...spec, pod });
  };
  return {
    name: `pod ${selector} on ${node}`,
    async run(command, args, options) {
      const isNew = found === undefined;
      found ??= await find(options?.signal);
      try {
        return await found.run(command, args, options);
      } catch (error) {
        if (isNew || !(error instanceof RunnerError) || !POD_IS_GONE.test(error.message)) throw error;
        found = await find(options?.signal);
        return found.run(command, args, options);
      }
    },
  };
}

/** Returns one runner for each place where commands run: the host of each member by name, and `here`. */
export function hostRunners(site: Site): Readonly<Record<string, Runner>> {
  return Object.fromEntries([
    [HERE, runnerOf(site.here)],
    ...site.members.map((member): [string, Runner] => {
      const host = placeOf(member, "host");
      const reason = "it has neither ssh nor pod, and its address is not one of this machine";
      return [member.name, host.kind === "none" ? unreachable(`member ${member.name}`, reason) : runnerOf(host)];
    }),
  ]);
}
