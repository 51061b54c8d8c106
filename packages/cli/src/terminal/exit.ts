/** How every command ends. */
import type { Health } from "@ovnha/cluster/core";

/** The exit codes. Scripts and monitoring plugins can rely on them. */
export const EXIT: {
  readonly good: 0;
  /** A warning, a bad answer, or a refusal. */
  readonly warning: 1;
  readonly critical: 2;
  /** The answer is not known, or the work is not finished. */
  readonly unknown: 3;
  readonly usage: 64;
  /** `gate -- COMMAND` never started the command. */
  readonly notStarted: 125;
  readonly interrupted: 130;
} = { good: 0, warning: 1, critical: 2, unknown: 3, usage: 64, notStarted: 125, interrupted: 130 };

export const EXIT_CODES_HELP = `Exit codes: 0 success; 1 warning, failed check or refusal; 2 critical;
  3 unknown or unfinished; 64 usage error; 130 interrupted.`;

export function exitOfHealth(health: Health): number {
  switch (health) {
    case "ok":
    case "not-applicable":
      return EXIT.good;
    case "warning":
      return EXIT.warning;
    case "critical":
      return EXIT.critical;
    case "unknown":
      return EXIT.unknown;
  }
}
