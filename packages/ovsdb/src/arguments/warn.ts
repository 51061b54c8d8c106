/** Reports a mistake in a call that proceeds, in Node.js or in a browser. */

/** Option names can come from data, so there may be any number of different warnings. */
const WARNINGS_MAX = 1_000;
const reported = new Set<string>();

/** Emits a warning, unless one with the same key was emitted before. */
export function warnOnce(
  code: "OVNHA_UNKNOWN_OPTION" | "OVNHA_INVALID_ARGUMENT" | "OVNHA_AMBIGUOUS_CONDITION",
  message: string,
  key: string = message,
): void {
  if (reported.has(key) || reported.size >= WARNINGS_MAX) return;
  reported.add(key);
  const { process: node } = globalThis as { process?: { emitWarning?: (text: string, options: object) => void } };
  if (node?.emitWarning === undefined) console.warn(`[${code}] ${message}`);
  else node.emitWarning(message, { code });
}
