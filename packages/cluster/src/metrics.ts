/**
 * Converts a cluster's observed state and diagnosis to Prometheus metrics.
 * @module
 */
export { expose, type ExpositionInput, fillRegistry, type ProbeSample } from "./metrics/exposition.ts";
export type {
  BackupSample,
  CertificateSample,
  ChassisSample,
  NorthdSample,
  SiteSamples,
} from "./observe/surroundings/types.ts";
