/** What a check in a member's pod can say about the directories of its node. */
import type { DirectoryRule, Site } from "@ovnha/cluster/internal/core";
import type { CheckFacts, DirectoryFacts } from "./verdict.ts";

/** Returns whether a pod shows a directory as it is on the node. At any path without a writable volume, it has its own view. */
export function isVisibleInPod(rule: DirectoryRule, facts: DirectoryFacts | undefined): boolean {
  // The server uses this one as the pod has it, with or without a volume.
  if (rule.holds === "databases") return true;
  return (
    facts?.state === "present" && facts.mount !== undefined && facts.mount.mountPoint !== "/" && !facts.mount.readOnly
  );
}

/** Leaves out the directories and the identity file that a pod does not see, and lists them as `hidden`. */
export function withoutHidden(
  { profile }: Site,
  rules: readonly DirectoryRule[],
  facts: CheckFacts,
): { readonly rules: readonly DirectoryRule[]; readonly facts: CheckFacts } {
  const isVisible = rules.map((rule, index) => isVisibleInPod(rule, facts.directories[index]));
  const hidden = rules.filter((_rule, index) => !isVisible[index]).map(({ path }) => path);
  const lacksIdentity = facts.remembered === undefined && facts.identityError === undefined;
  // The files of a StatefulSet belong to no node, so no node has their identity.
  if (lacksIdentity && facts.identityPath !== undefined && profile.pods?.statefulSets === undefined)
    hidden.push(facts.identityPath);
  return {
    rules: rules.filter((_rule, index) => isVisible[index]),
    facts: {
      ...facts,
      directories: facts.directories.filter((_directory, index) => isVisible[index]),
      identityPath: lacksIdentity ? undefined : facts.identityPath,
      hidden,
    },
  };
}
