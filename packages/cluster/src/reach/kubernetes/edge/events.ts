/** Publishes Kubernetes Events about the Deployment that runs the keeper. */
import { localRunner, RunnerError } from "@ovnha/runner";
import { parseChartDeployment } from "../chart-volumes.ts";
import { type Cluster, kubectl } from "../own-pods.ts";
import { kubectlGet } from "./kubectl-get.ts";
import { denial } from "./missing-rights.ts";

const CREATE_MS = 10_000;
/** The limit of the events.k8s.io API. */
const MESSAGE_LENGTH_MAX = 1_024;

export type KubernetesEvent = {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  /** ISO 8601. */
  readonly at: string;
};

/** Creates one Event. @throws RunnerError, with `isDenied` if the service account lacks the permission. */
export async function publishEvent(cluster: Cluster, { type, reason, message, at }: KubernetesEvent): Promise<void> {
  const { namespace } = cluster;
  // Only `kubectl describe` needs the UID.
  const [deployment] = await kubectlGet(cluster, ["deployment/ovnha"]).catch(() => []);
  const uid = parseChartDeployment(deployment)?.uid;
  const input = JSON.stringify({
    apiVersion: "v1",
    kind: "Event",
    metadata: { generateName: "ovnha-", namespace },
    involvedObject: { apiVersion: "apps/v1", kind: "Deployment", name: "ovnha", namespace, uid },
    source: { component: "ovnha-keeper" },
    type,
    reason,
    // An error can quote a webhook's secret URL, and more users may read Events than Secrets.
    message: message.replace(/https?:\/\/\S+/g, "(URL)").slice(0, MESSAGE_LENGTH_MAX),
    firstTimestamp: at,
    lastTimestamp: at,
    count: 1,
  });
  const [program, ...args] = kubectl(cluster, "create", "--validate=false", "--filename=-");
  const { exitCode, stderr } = await localRunner().run(program, args, { input, timeoutMs: CREATE_MS });
  if (exitCode === 0) return;
  const denied = await denial(cluster, [{ verb: "create", resource: "events", group: "" }]);
  throw denied ?? new RunnerError("UNREACHABLE", stderr.trim().split("\n").at(-1) ?? "");
}
