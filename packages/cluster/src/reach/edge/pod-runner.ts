/** Runs commands in the pod of a member. What became of a pod is read from the list of pods, never from an error of kubectl. */
import { kubectlRunner, localRunner, type Runner, RunnerError } from "@ovnha/runner";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";
import { PodError } from "../../control/tool-failure.ts";
import { kubectlGet } from "../kubernetes/edge/kubectl-get.ts";
import { denial } from "../kubernetes/edge/missing-rights.ts";
import { TO_OBSERVE } from "../kubernetes/rights.ts";
import { FILES } from "../kubernetes/file-pod.ts";
import { FREEZE, HOLD } from "../kubernetes/holds.ts";
import { kubectlOptions, type PodSpec } from "../../site/runner-spec.ts";

export interface Pod {
  readonly metadata?: {
    readonly name?: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly creationTimestamp?: string;
  };
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly {
      readonly volumeMounts?: readonly { readonly name?: string; readonly mountPath?: string }[];
    }[];
  };
  readonly status?: {
    readonly hostIP?: string;
    readonly phase?: string;
    readonly containerStatuses?: readonly { readonly name?: string; readonly state?: { readonly running?: object } }[];
  };
}

type Listing = { readonly members: Pod[]; readonly own: readonly Pod[] };

/** The listings that are under way. All members of a site share one. */
const listings = new Map<string, Promise<Listing>>();

/** The pods of a recent listing that no runner has used yet. */
const offers = new Map<string, { pods: readonly Pod[]; readonly atMs: number }>();
const OFFER_MS = 1_000;

/** The labels `app` of the pods that ovnha starts. Each listing of the database pods has them too, which saves a process. */
const OWN_APPS: readonly string[] = [HOLD, FREEZE, FILES];
/** Those pods in the last listing. */
let lastOwn: { readonly key: string; readonly pods: readonly Pod[]; readonly atMs: number } | undefined;

/** Returns what `kubectl get pods` lists. @throws RunnerError `UNREACHABLE` if it fails. */
export async function getPods(spec: PodSpec, words: readonly string[], signal?: AbortSignal): Promise<Pod[]> {
  try {
    return (await kubectlGet(spec, ["pods", ...words], signal)) as Pod[];
  } catch (error) {
    const hasFailed = error instanceof RunnerError && error.code === "UNREACHABLE";
    throw (hasFailed ? await denial(spec, TO_OBSERVE) : undefined) ?? error;
  }
}

/** Returns the member's pod as it is now: the one with its name, or the newest with the labels on its node. */
async function currentPod(spec: PodSpec, signal: AbortSignal | undefined): Promise<Pod | undefined> {
  if (spec.pod !== undefined) return (await getPods(spec, [spec.pod, "--ignore-not-found"], signal))[0];
  const key = keyOf(spec);
  const offer = offers.get(key);
  const offered = offer?.pods.findLast((pod) => pod.spec?.nodeName === spec.node);
  if (offer !== undefined) offer.pods = offer.pods.filter((pod) => pod.spec?.nodeName !== spec.node);
  if (offered !== undefined && performance.now() - (offer?.atMs ?? 0) < OFFER_MS) return offered;
  return (await sharedListing(spec, signal)).members.findLast((pod) => pod.spec?.nodeName === spec.node);
}

function sharedListing(spec: PodSpec, signal: AbortSignal | undefined): Promise<Listing> {
  const key = keyOf(spec);
  const listing = listings.get(key) ?? list(spec, undefined).finally(() => listings.delete(key));
  listings.set(key, listing);
  return unlessAborted(listing, signal);
}

/** Returns the pods that ovnha has started. Unless `isFresh`, those of a recent listing do. */
export async function listOwnPods(spec: PodSpec, isFresh: boolean, signal?: AbortSignal): Promise<readonly Pod[]> {
  if (!isFresh && lastOwn?.key === keyOf(spec) && performance.now() - lastOwn.atMs < OFFER_MS) return lastOwn.pods;
  return (await sharedListing(spec, signal)).own;
}

/** Lists the pods with the labels. The runners of these pods begin with this list if they are used at once, which saves a process. */
export async function listForRunners(spec: PodSpec, signal: AbortSignal | undefined): Promise<Pod[]> {
  const { members: pods } = await list(spec, signal);
  offers.clear();
  offers.set(keyOf(spec), { pods, atMs: performance.now() });
  return pods;
}

async function list(spec: PodSpec, signal: AbortSignal | undefined): Promise<Listing> {
  const selector = (spec.selector ?? "").replace(/^app=([\w.-]+)$/, `app in ($1,${OWN_APPS.join()})`);
  const pods = await getPods(spec, [`--selector=${selector}`, "--sort-by=.metadata.creationTimestamp"], signal);
  const isOwn = ({ metadata }: Pod): boolean => OWN_APPS.includes(metadata?.labels?.["app"] ?? "");
  lastOwn = { key: keyOf(spec), pods: pods.filter(isOwn), atMs: performance.now() };
  return { members: pods.filter((pod) => !isOwn(pod)), own: lastOwn.pods };
}

function keyOf(spec: PodSpec): string {
  return JSON.stringify([spec.kubectl, kubectlOptions(spec), spec.selector]);
}

/** Returns a function that reads the last lines of a pod's container. Calls at the same moment share one kubectl. */
export function lastOutputOf(spec: PodSpec): () => Promise<string | undefined> {
  const { kubectl = "kubectl", container } = spec;
  const read = async (): Promise<string | undefined> => {
    const name = spec.pod ?? (await currentPod(spec, undefined))?.metadata?.name;
    if (name === undefined) return undefined;
    const words = [
      "logs",
      `pod/${name}`,
      ...(container === undefined ? [] : [`--container=${container}`]),
      "--tail=50",
    ];
    const { stdout } = await localRunner().run(kubectl, [...kubectlOptions(spec), ...words], LOGS_LIMITS);
    return stdout;
  };
  let reading: Promise<string | undefined> | undefined;
  return () => {
    // The verdict works without it.
    reading ??= read()
      .catch(() => undefined)
      .finally(() => {
        reading = undefined;
      });
    return reading;
  };
}

const LOGS_LIMITS = { timeoutMs: 5_000, outputBytesMax: 256 * 1024 };

/** An abort ends the wait, but not the listing, which other members need. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(new RunnerError("CANCELED", "kubectl was canceled", { cause: signal?.reason }));
    followAbort(signal, onAbort);
    if (signal?.aborted === true) onAbort();
    work.then(resolve, reject).finally(() => unfollowAbort(signal, onAbort));
  });
}

function isUnscheduled({ spec, status }: Pod): boolean {
  return status?.phase === "Pending" && spec?.nodeName === undefined;
}

/** Returns whether a container does not run. Default: all containers of the pod. */
export function isDown(pod: Pod | undefined, container: string | undefined): boolean {
  if (pod === undefined || isUnscheduled(pod)) return true;
  const { phase, containerStatuses = [] } = pod.status ?? {};
  const own = containerStatuses.filter(({ name }) => container === undefined || name === container);
  const hasEnded = phase === "Failed" || phase === "Succeeded";
  return hasEnded || (own.length > 0 && own.every(({ state }) => state?.running === undefined));
}

/** `forget` makes the next command look for the newest pod, even if the one before can still be entered. */
export type PodRunner = Runner & { readonly forget: () => void };

/** Returns the runner of a pod. A restart gives a pod with labels a new name, and the runner follows it. */
export function podRunner(spec: PodSpec): PodRunner {
  const { selector = "", node = "", container } = spec;
  let known = spec.pod;
  const nameOf = (pod: Pod | undefined): string => {
    known = spec.pod ?? pod?.metadata?.name;
    if (known === undefined)
      throw new PodError("NO_POD", `no pod with the labels ${selector} is running on node ${node}`);
    return known;
  };
  return {
    name: spec.pod === undefined ? `pod ${selector} on ${node}` : kubectlRunner({ ...spec, pod: spec.pod }).name,
    forget() {
      known = spec.pod;
    },
    async run(command, args, options) {
      // A stream of input cannot be sent twice, so it must not go to a pod that is gone.
      const isStream = Symbol.asyncIterator in Object(options?.input);
      const last = isStream ? spec.pod : known;
      let isFresh = last === undefined;
      let pod = isFresh ? await currentPod(spec, options?.signal) : undefined;
      for (let name = last ?? nameOf(pod); ; isFresh = true) {
        try {
          return await kubectlRunner({ ...spec, pod: name }).run(command, args, options);
        } catch (error) {
          if (!(error instanceof RunnerError) || error.code !== "UNREACHABLE") throw error;
          // A command that has started may have done its work, so it is not repeated.
          if (error.hasStarted !== false) throw error;
          if (!isFresh) pod = await currentPod(spec, options?.signal).catch(() => Promise.reject(error));
          const before = name;
          name = nameOf(pod);
          if (name !== before && !isStream) continue;
          if (pod !== undefined && isUnscheduled(pod))
            throw new PodError("NO_POD", `pod ${name} is not scheduled on a node`, error);
          if (isDown(pod, container)) throw new PodError("CONTAINER_DOWN", error.message, error);
          throw (await unlessAborted(denial(spec, TO_OBSERVE), options?.signal)) ?? error;
        }
      }
    },
  };
}
