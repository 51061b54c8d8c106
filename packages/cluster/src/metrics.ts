/** `@ovnha/cluster/metrics`: observations and verdicts as Prometheus metrics. */
export type { MetricDefinition } from "./metrics/definition.ts";
export { expose } from "./checked/metrics.ts";
export { type ExpositionInput, fillRegistry, METRICS, type ProbeSample } from "./metrics/exposition.ts";
export type {
  BackupSample,
  CertificateSample,
  ChassisSample,
  NorthdSample,
  SiteSamples,
} from "./observe/surroundings/types.ts";
