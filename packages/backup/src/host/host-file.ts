/** A file on a host, as stat(1) reports it. */
import type { Owner } from "@ovnha/cluster/internal/core";

export interface HostFile {
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Permission bits. */
  readonly mode: number;
  readonly owner: Owner;
}
