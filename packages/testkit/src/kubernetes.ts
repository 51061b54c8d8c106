/** `@ovnha/testkit/kubernetes`: a real Kubernetes with an imitation of Kube-OVN, its damage, its trials, and the oracle that judges it. */
export { emptyCniFolders, foundingStory, powerCut, reinstall } from "./kubernetes/damage.ts";
export { installAsInGuide } from "./kubernetes/guide.ts";
export { installChart, KeeperPod } from "./kubernetes/keeper-pod.ts";
export { type KubernetesLab, type KubernetesOptions, startKubernetes } from "./kubernetes/lab.ts";
export { startOracle } from "./kubernetes/oracle.ts";
export { canKubernetes } from "./kubernetes/programs.ts";
export { Stage } from "./kubernetes/stage.ts";
export type { Trial } from "./kubernetes/trial.ts";
export { TRIALS } from "./kubernetes/trials.ts";
