/** Preconditions for removing the voter of a retired Kube-OVN master. */
import { hasOtherCluster } from "../quorum.ts";
import type { Precondition } from "./precondition.ts";

export const leaderCheckerSafe: Precondition<unknown> = {
  code: "leader-checker-safe",
  rule: "The image tag of every ovn-central pod shows a Kube-OVN version, and none of these versions deletes database files when a voter is removed.",
  violations({ replacement }) {
    const { leaderChecker, masters } = replacement?.obstacles ?? {};
    const refusal = "the keeper does not remove the voter of a retired master";
    if (leaderChecker !== undefined)
      return [`${refusal}, because Kube-OVN ${leaderChecker.version} could then delete database files`];
    if (masters?.unknownImage !== undefined)
      return [
        `${refusal}, because the image ${masters.unknownImage} has no version tag, and some Kube-OVN versions would then delete database files`,
      ];
    return [];
  },
};

export const oneCluster: Precondition<unknown> = {
  code: "one-cluster",
  rule: "No member belongs to a second cluster. The retired master's vote may be needed to resolve a split brain.",
  violations: ({ replacement }) =>
    (replacement?.situations ?? [])
      .filter(hasOtherCluster)
      .map(({ database }) => `the keeper does not remove a voter while ${database} has a second cluster`),
};
