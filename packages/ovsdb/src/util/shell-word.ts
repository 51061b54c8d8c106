/** Quotes a word for a shell if necessary, so that a command in a message can be pasted whatever path it contains. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
