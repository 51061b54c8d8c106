/** Counts in messages. */

/** Returns a count with its noun, such as `1 row` or `3 rows`. */
export function plural(count: number, one: string, many: string = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}
