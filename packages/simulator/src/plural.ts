/** Singular and plural in messages. */

/** Returns `1 seed` or `3 seeds`. Pass `many` if a verb has to agree too: `1 server is`, `3 servers are`. */
export function counted(number: number, one: string, many: string = `${one}s`): string {
  return `${number} ${number === 1 ? one : many}`;
}
