/** Runs commands in the file pod of a member. The pod is started when it is needed, and removed when it no longer is. */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { isIP } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { localRunner, type Runner, RunnerError, type RunOptions, type RunResult } from "@ovnha/runner";
import { z } from "zod";
import { unlessAborted } from "../../edge/pod-runner.ts";
import type { Command } from "../../../site/profile.ts";
import type { PodSpec } from "../../../site/runner-spec.ts";
import { sampleFilePod } from "../admission.ts";
import { FILES, fileJob, SIGN_OF_LIFE } from "../file-pod.ts";
import { kubectl, type Manifest } from "../own-pods.ts";
import { TO_REACH_FILES } from "../rights.ts";
import { rejectionOf } from "./dry-run.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { denial } from "./missing-rights.ts";

/** A kubelet that runs reports on a new pod sooner than this, in ms. */
const KUBELET_MS = 30_000;
/** A node that has lost its disk must pull the image first. */
const START_MS = 180_000;
const POLL_MS = 1_000;
const KUBECTL_MS = 15_000;
/** How often a pod that is in use is told so, in ms. */
const BEAT_MS = 15_000;
/** A pod is removed after this time without a command, in ms. */
const UNUSED_MS = 60_000;
/** How long commands fail at once after a pod did not start, in ms. */
const RETRY_MS = 30_000;

const podState = z.object({
  metadata: z.object({ name: z.string() }),
  status: z.object({
    phase: z.string().optional(),
    message: z.string().optional(),
    containerStatuses: z
      .array(z.object({ state: z.object({ waiting: z.object({ reason: z.string().optional() }).optional() }) }))
      .optional(),
  }),
});

/** The Jobs of this process have it in their names and labels. */
let processToken: string | undefined;
let jobCount = 0;
/** The Jobs of this process that may exist, by their names. */
const removals = new Map<string, PodSpec>();
/** Older Jobs have ended by themselves. */
const REMOVALS_MAX = 64;

/** Returns whether this process has created Jobs for file pods, which may still be running. */
export function hasFileJobs(): boolean {
  return removals.size > 0;
}

function removeAll(): void {
  const byCluster = new Map<string, Command>();
  for (const [name, spec] of removals) {
    const key = JSON.stringify(kubectl(spec));
    byCluster.set(key, [...(byCluster.get(key) ?? removal(spec)), name]);
  }
  for (const [program, ...args] of byCluster.values())
    spawnSync(program, args, { stdio: "ignore", timeout: KUBECTL_MS });
}

/** A selector would need the right to list Jobs. Kubernetes deletes the pod with its Job. */
function removal(spec: PodSpec, ...names: readonly string[]): Command {
  return kubectl(spec, "delete", "job", "--ignore-not-found", "--wait=false", ...names);
}

function run([program, ...args]: Command, input?: string): Promise<RunResult> {
  return localRunner().run(program, args, { input, timeoutMs: KUBECTL_MS });
}

type Job = { readonly name: string; readonly createdMs: number };

export class FilePodRunner implements Runner {
  readonly name: string;
  readonly #spec: PodSpec;
  readonly #pod: Manifest;
  readonly #enter: (pod: PodSpec) => Runner;
  readonly #labels: Readonly<Record<string, string>>;
  #job: Job | undefined;
  #ready: Promise<Runner> | undefined;
  #beat: NodeJS.Timeout | undefined;
  #hasFailedToStart = false;
  #running = 0;
  #usedMs = 0;

  /** `enter` returns the runner of a pod by its name. `labels` override those of a file pod. */
  constructor(
    spec: PodSpec,
    pod: Manifest,
    enter: (pod: PodSpec) => Runner,
    labels: Readonly<Record<string, string>> = {},
  ) {
    this.name = `pod ${FILES} on ${spec.node}`;
    this.#spec = spec;
    this.#pod = pod;
    this.#enter = enter;
    this.#labels = labels;
  }

  /** The time that the pod needs to start does not count for the limit of the command. */
  async run(command: string, args: readonly string[], options?: RunOptions): Promise<RunResult> {
    this.#ready ??= this.#start();
    const ready = this.#ready;
    this.#running++;
    try {
      const runner = await unlessAborted(ready, options?.signal);
      return await runner.run(command, args, options).catch((error: unknown) => {
        // The pod may be gone, as after a reboot. The next command finds out.
        if (error instanceof RunnerError && error.code === "UNREACHABLE" && this.#ready === ready)
          this.#ready = undefined;
        throw error;
      });
    } finally {
      this.#running--;
      this.#usedMs = performance.now();
    }
  }

  #start(): Promise<Runner> {
    const ready = this.#waitForPod();
    const retry = (): void => {
      if (this.#ready === ready) this.#ready = undefined;
    };
    // The API server may be back at any moment, and to ask it again costs little.
    ready.catch(() => setTimeout(retry, this.#hasFailedToStart ? RETRY_MS : 0).unref());
    return ready;
  }

  async #waitForPod(): Promise<Runner> {
    const { kind, namespace, context, kubeconfig, kubectl: program } = this.#spec;
    let isNew = false;
    this.#hasFailedToStart = false;
    for (;;) {
      isNew ||= this.#job === undefined;
      const { name, createdMs } = this.#job ?? (await this.#create());
      const [found] = await kubectlGet(this.#spec, ["pods", `--selector=job-name=${name}`]);
      const pod = podState.safeParse(found).data;
      const { phase = "", message, containerStatuses: [container] = [] } = pod?.status ?? {};
      if (pod !== undefined && phase === "Running") {
        const runner = this.#enter({ kind, pod: pod.metadata.name, namespace, context, kubeconfig, kubectl: program });
        // After an outage, the pod may be just about to end itself.
        if (!isNew) await runner.run("touch", [SIGN_OF_LIFE], { timeoutMs: BEAT_MS });
        return runner;
      }
      const hasEnded = ["Succeeded", "Failed"].includes(phase);
      if (!isNew && (hasEnded || pod === undefined)) {
        this.#remove();
        continue;
      }
      const limitMs = container === undefined ? KUBELET_MS : START_MS;
      this.#hasFailedToStart = hasEnded || performance.now() - createdMs > limitMs;
      if (hasEnded) throw this.#failure(message ?? "the pod has exited");
      if (this.#hasFailedToStart)
        throw this.#failure(
          pod === undefined
            ? await this.#whyNoPod(name)
            : (container?.state.waiting?.reason ?? "the node's kubelet is not responding"),
        );
      await pause(POLL_MS);
    }
  }

  async #whyNoPod(job: string): Promise<string> {
    const rejection = await rejectionOf(this.#spec, [sampleFilePod(this.#pod)]);
    return rejection ?? `its Job has not created a pod; to see why, run: kubectl describe job ${job}`;
  }

  /** A member whose Node was deleted is named by its address. Waiting for a kubelet there would only delay a repair. */
  async #requireNode(): Promise<void> {
    const { node = "" } = this.#spec;
    if (isIP(node) === 0) return;
    const words = ["nodes", `--field-selector=metadata.name=${node}`];
    const nodes = await kubectlGet(this.#spec, words).catch(() => undefined);
    this.#hasFailedToStart = nodes?.length === 0;
    if (this.#hasFailedToStart) throw this.#failure("the cluster has no such node");
  }

  async #create(): Promise<Job> {
    await this.#requireNode();
    if (processToken === undefined) process.once("exit", removeAll);
    processToken ??= randomBytes(4).toString("hex");
    const name = `${FILES}-${processToken}-${++jobCount}`;
    removals.set(name, this.#spec);
    for (const old of [...removals.keys()].slice(0, -REMOVALS_MAX)) removals.delete(old);
    const job = fileJob(name, { ...this.#labels, "ovnha-process": processToken, "job-name": name }, this.#pod);
    const create = kubectl(this.#spec, "create", "--validate=false", "--filename=-");
    const { exitCode, stderr } = await run(create, JSON.stringify(job));
    if (exitCode !== 0) {
      const denied = await denial(this.#spec, TO_REACH_FILES);
      if (denied !== undefined) removals.delete(name);
      this.#hasFailedToStart = denied !== undefined;
      throw denied ?? this.#failure(stderr.trim().slice(-500));
    }
    this.#beat ??= setInterval(() => this.#keepOrRemove(), BEAT_MS).unref();
    this.#job = { name, createdMs: performance.now() };
    return this.#job;
  }

  #keepOrRemove(): void {
    if (this.#running > 0 || performance.now() - this.#usedMs < UNUSED_MS)
      this.#ready?.then((runner) => runner.run("touch", [SIGN_OF_LIFE], { timeoutMs: BEAT_MS })).catch(() => {});
    else {
      this.#ready = undefined;
      this.#remove();
    }
  }

  /** If this fails, the pod ends by itself. */
  #remove(): void {
    if (this.#job !== undefined) run(removal(this.#spec, this.#job.name)).catch(() => {});
    clearInterval(this.#beat);
    [this.#job, this.#beat] = [undefined, undefined];
  }

  #failure(reason: string): RunnerError {
    return new RunnerError("UNREACHABLE", `${this.name} failed to start: ${reason}`, { hasStarted: false });
  }
}
