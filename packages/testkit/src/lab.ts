/** `@ovnha/testkit/lab`: a site of OVN on hosts in namespaces, its damage, and the oracle that judges its network. */
export { freeze, loseQuorum, reinstall } from "./lab/damage.ts";
export { RECOVER } from "./lab/interruptions.ts";
export { type Lab, type LabOptions, startLab } from "./lab/lab.ts";
export { canLab } from "./lab/machine.ts";
export { ALARMS, commandOf, monitorLab } from "./lab/monitored.ts";
export { SITE_FILE } from "./lab/operator.ts";
export { startOracle } from "./lab/oracle/oracle.ts";
export { NO_COMPLAINT } from "./lab/oracle/verdict.ts";
