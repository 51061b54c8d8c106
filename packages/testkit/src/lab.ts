/** `@ovnha/testkit/lab`: a site of OVN on hosts in namespaces, its damage, and the oracle that judges its network. */
export { freeze, loseQuorum, reinstall } from "./lab/damage.ts";
export { type Lab, type LabOptions, startLab } from "./lab/lab.ts";
export { canLab } from "./lab/machine.ts";
export { startOracle } from "./lab/oracle/oracle.ts";
export { runTrial } from "./lab/trials/run-trial.ts";
export { TRIALS } from "./lab/trials/trials.ts";
