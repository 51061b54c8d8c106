/** Asks the API server what this user may do. kubectl has no exit code for Forbidden, so this also explains its failures. */
import { localRunner, RunnerError } from "@ovnha/runner";
import { ClusterError } from "../../../error.ts";
import type { Command } from "../../../site/profile.ts";
import type { Site } from "../../../site/site.ts";
import { type Cluster, kubectl } from "../own-pods.ts";
import { lackText, type Right, rightsFor, roleText } from "../rights.ts";

const REVIEW_MS = 15_000;

/** The questions that are under way. All members of a site share one. */
const reviews = new Map<string, Promise<Right[]>>();

/** Returns those of the rights that the API server denies, with one kubectl process. Empty also if it does not answer. */
export function missingRights(at: Cluster, needed: readonly Right[]): Promise<Right[]> {
  if (at.namespace === undefined || needed.length === 0) return Promise.resolve([]);
  const key = JSON.stringify([kubectl(at), needed]);
  const asking = reviews.get(key) ?? review(at, needed).finally(() => reviews.delete(key));
  reviews.set(key, asking);
  return asking;
}

async function review(at: Cluster, needed: readonly Right[]): Promise<Right[]> {
  const items = needed.map((right) => {
    const [resource, subresource] = right.resource.split("/");
    const resourceAttributes = { ...right, resource, subresource, namespace: at.namespace };
    return { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", spec: { resourceAttributes } };
  });
  const output = '--output=jsonpath={.status.allowed}{"\\n"}';
  const [program, ...args] = kubectl(at, "create", "--validate=false", "--filename=-", output);
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const result = await localRunner()
    .run(program, args, { input, timeoutMs: REVIEW_MS })
    .catch(() => undefined);
  const answers = result?.exitCode === 0 ? result.stdout.split("\n") : [];
  return needed.filter((_right, index) => answers[index] === "false");
}

/** Returns the error for a command that has failed because one of these rights is missing, if that is so. */
export async function denial(at: Cluster, needed: readonly Right[]): Promise<RunnerError | undefined> {
  const missing = await missingRights(at, needed);
  if (missing.length === 0) return undefined;
  return new RunnerError("UNREACHABLE", lackText(missing, at.namespace ?? ""), { hasStarted: false, isDenied: true });
}

/**
 * Makes sure that Kubernetes lets this user run the commands of a plan. Does nothing for a site without pods.
 * @throws ClusterError `PRECONDITION`, with the Role that is missing.
 */
export async function checkRights({ members }: Site, commands: readonly Command[]): Promise<void> {
  const at = members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  if (at?.namespace === undefined) return;
  const missing = await missingRights(at, rightsFor(commands, at.namespace));
  if (missing.length === 0) return;
  const text = `${lackText(missing, at.namespace)}. No step was started. To continue, ${roleText(missing, at.namespace)}`;
  throw new ClusterError("PRECONDITION", text);
}
