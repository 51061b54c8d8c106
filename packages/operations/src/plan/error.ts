/** The error of this package. */
import { BackupError } from "@ovnha/backup";

/**
 * A plan that is refused, a step that failed, or a journal that cannot be used. It is also a `BackupError`, with that name and
 * those codes, because programs catch it as one.
 */
export class PlanError extends BackupError {}
