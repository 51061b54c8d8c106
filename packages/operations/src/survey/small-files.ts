/** The small files that ovnha keeps beside the databases: claims, records of plans, and the keeper's ledger. */
import type { z } from "zod";

/** Parses what the file operation `claims` prints. A file whose text is not valid has no `value`. */
export function parseListed<T>(
  lines: readonly string[],
  form: z.ZodType<T>,
): { readonly token: string; readonly ageMs: number; readonly value: T | undefined }[] {
  return lines.flatMap((line) => {
    const [, token, seconds, text = ""] = /^([0-9a-f-]{1,80}) (-?\d{1,19}) (.*)$/s.exec(line) ?? [];
    // A time in the future must not make a claim last for ever.
    return token === undefined
      ? []
      : [{ token, ageMs: Math.abs(Number(seconds)) * 1_000, value: parseText(text, form) }];
  });
}

/** Returns the value of one such file; undefined if its text is not valid. */
export function parseText<T>(text: string, form: z.ZodType<T>): T | undefined {
  try {
    return form.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}
