/** Shortens long lines of logs and error messages. */

const GAP = " … ";

/**
 * Returns at most `charactersMax` of a text. It leaves out the middle, because a long error usually has its context first and
 * its reason last. `endMax` is how much of the end is kept.
 */
export function abridge(text: string, charactersMax: number, endMax: number = Math.floor(charactersMax / 2)): string {
  if (text.length <= charactersMax) return text;
  return text.slice(0, charactersMax - endMax - GAP.length) + GAP + text.slice(-endMax);
}
