/** Joins a problem and its remedy into one message. */

/** Returns the text, followed by the remedy as a sentence of its own. */
export function withRemedy({ text, remedy }: { readonly text: string; readonly remedy?: string | undefined }): string {
  if (remedy === undefined) return text;
  // Only a plain word gets a capital. The names of programs and members keep their spelling.
  const sentence = remedy.replace(/^(?!ovnha )[a-z](?=[a-z]*,? )/, (letter) => letter.toUpperCase());
  return `${text.replace(/\.$/, "")}. ${sentence}`;
}
