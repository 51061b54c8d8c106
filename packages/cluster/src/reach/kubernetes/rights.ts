/** The rights that ovnha needs on Kubernetes, and the Role that gives them. */
import type { Command } from "../../site/profile.ts";
import { CREATE } from "./own-pods.ts";

/** `resource` may name a subresource, as in `pods/exec`. `name` limits the right to one object. */
export type Right = {
  readonly verb: string;
  readonly resource: string;
  readonly group?: string;
  readonly name?: string | undefined;
};

const rights = (resource: string, verbs: readonly string[], group = ""): Right[] =>
  verbs.map((verb) => ({ verb, resource, group }));

/** `kubectl exec` gets the pod first. */
export const TO_OBSERVE: readonly Right[] = [...rights("pods", ["get", "list"]), ...rights("pods/exec", ["create"])];
export const TO_REACH_FILES: readonly Right[] = rights("jobs", ["create"], "batch");
export const TO_REPAIR: readonly Right[] = [
  ...TO_OBSERVE,
  ...rights("pods", ["create", "delete"]),
  ...rights("jobs", ["create", "delete"], "batch"),
];

/** Returns the rights for those of these commands that are ovnha's own uses of kubectl in the namespace. */
export function rightsFor(commands: readonly Command[], namespace: string): Right[] {
  const found = commands.flatMap((command): Right[] => {
    if (!command.includes(`--namespace=${namespace}`)) return [];
    const at = command.findIndex((word) => ["apply", "delete", "scale"].includes(word));
    const [verb, kind, name] = at < 0 ? [] : command.slice(at);
    // Stored plans of earlier releases apply their holds.
    if (command.includes(CREATE) || (verb === "apply" && command.includes("ovnha")))
      return rights("pods", ["get", "create"]);
    if (verb === "delete" && kind === "pod" && name?.startsWith("--")) return rights("pods", ["list", "delete"]);
    const isWorkload = kind === "deployment" || kind === "statefulset";
    return verb === "scale" && isWorkload ? [{ verb: "patch", resource: `${kind}s/scale`, group: "apps", name }] : [];
  });
  return [...new Map(found.map((right) => [JSON.stringify(right), right])).values()];
}

/** Returns one sentence that names the missing rights. */
export function lackText(missing: readonly Right[], namespace: string): string {
  const names = new Set(missing.map(({ verb, resource }) => `${verb} ${resource}`));
  return `this Kubernetes user lacks RBAC permission to ${[...names].join(", ")} in namespace ${namespace}`;
}

/** Returns the advice, with the manifest of a Role that has these rights. */
export function roleText(missing: readonly Right[], namespace: string): string {
  const rules = [...new Map(missing.map((right) => [right.resource, right])).values()].map(({ resource, group }) => {
    const verbs = new Set(missing.filter((right) => right.resource === resource).map(({ verb }) => verb));
    return `- { apiGroups: ["${group}"], resources: [${resource}], verbs: [${[...verbs].join(", ")}] }`;
  });
  return [
    "use another kubeconfig, or ask an administrator to apply this Role and bind it to the user:",
    "apiVersion: rbac.authorization.k8s.io/v1",
    "kind: Role",
    `metadata: { name: ovnha-missing, namespace: ${namespace} }`,
    "rules:",
    ...rules,
  ].join("\n  ");
}
