/** The error of a point-in-time restore for which no file has the data. */
import { PlanError } from "../../plan/error.ts";

/** The message has the conclusion on its first line, and then one reason or hint per line. */
export class UncoveredTimeError extends PlanError {
  readonly #reason: string;

  constructor(conclusion: string, reasons: readonly string[], hints: readonly (string | undefined)[]) {
    const given = hints.filter(Boolean);
    const options = given.length > 0 ? given : ["restore a backup from before that time"];
    super("NOT_FOUND", conclusion, { remedy: options.join("\n") });
    this.#reason = [conclusion, ...reasons].join("\n  ");
    this.message = `${this.#reason}\n${["Alternatives:", ...options].join("\n  ")}`;
  }

  override get reason(): string {
    return this.#reason;
  }
}
