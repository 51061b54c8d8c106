/** Suggestions for mistyped words. */

/** Letters that may be wrong, missing or too many. */
const MISTAKES_MAX = 2;

/** Returns the word that is fewest mistakes away, at most two and fewer than half of its letters; undefined if none is. */
export function nearestWord(text: string, words: readonly string[]): string | undefined {
  let best: string | undefined;
  let fewest = MISTAKES_MAX + 1;
  for (const word of words) {
    if (Math.abs(text.length - word.length) > MISTAKES_MAX) continue;
    const mistakes = distance(text.toLowerCase(), word.toLowerCase());
    if (mistakes >= fewest || mistakes * 2 >= word.length) continue;
    best = word;
    fewest = mistakes;
  }
  return best;
}

/** Letters to change, drop or insert, and neighbours to swap (Damerau-Levenshtein). */
function distance(a: string, b: string): number {
  let twoAbove: number[] = [];
  let above = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 0; i < a.length; i++) {
    const row = [i + 1];
    for (let j = 0; j < b.length; j++) {
      const swapped = i > 0 && j > 0 && a[i] === b[j - 1] && a[i - 1] === b[j] ? twoAbove[j - 1]! + 1 : Infinity;
      row.push(Math.min(above[j + 1]! + 1, row[j]! + 1, above[j]! + (a[i] === b[j] ? 0 : 1), swapped));
    }
    [twoAbove, above] = [above, row];
  }
  return above[b.length]!;
}
