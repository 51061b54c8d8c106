/** Compares the rights of ovnha's pods with the API server's record of their requests. */
import { textOf } from "../processes.ts";
import type { KubernetesLab } from "./lab.ts";

type Rule = { readonly verbs: readonly string[]; readonly resources: readonly string[] };
type Request = {
  readonly auditID: string;
  readonly verb: string;
  readonly user: { readonly extra?: Readonly<Record<string, readonly string[]>> };
  readonly objectRef?: { readonly resource: string; readonly subresource?: string };
  readonly responseStatus?: { readonly code: number; readonly message?: string };
};

function requestsOf(lab: KubernetesLab): Request[] {
  const lines = textOf(`${lab.folder}/log/audit.log`).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}

/** Counts the exec requests that a pod has made. The log has an entry for the start of each request, and another for its end. */
export function execsBy(lab: KubernetesLab, pod: string): number {
  const execs = requestsOf(lab).filter(
    ({ objectRef, user }) =>
      objectRef?.subresource === "exec" && user.extra?.["authentication.kubernetes.io/pod-name"]?.[0] === pod,
  );
  return new Set(execs.map(({ auditID }) => auditID)).size;
}

const rightOf = ({ verb, objectRef }: Request): string => `${verb} ${objectRef?.resource}`;

/** Throws if a role or an admission policy has refused a request. */
export function mustLackNothing(lab: KubernetesLab): void {
  const refused = requestsOf(lab).flatMap((request) => {
    const { code, message = "" } = request.responseStatus ?? {};
    // kubectl asks for the namespace after it has not found an object, and does not need the answer.
    if (rightOf(request) === "get namespaces") return [];
    return code === 403 || message.includes("ValidatingAdmissionPolicy") ? [`${rightOf(request)}: ${message}`] : [];
  });
  if (refused.length > 0) throw new Error(`Kubernetes has refused: ${[...new Set(refused)].join("; ")}`);
}

export async function mustUseExactly(lab: KubernetesLab, role: string): Promise<void> {
  mustLackNothing(lab);
  const rules: readonly Rule[] = JSON.parse(await lab.kubectl("get", "role", role, "--output=json")).rules;
  const used = new Set(requestsOf(lab).map(rightOf));
  const granted = rules.flatMap(({ verbs, resources }) =>
    verbs.flatMap((verb) => resources.map((of) => `${verb} ${of}`)),
  );
  const unused = granted.filter((right) => !used.has(right));
  if (unused.length > 0) throw new Error(`the role ${role} allows more than a repair needs: ${unused.join(", ")}`);
}
