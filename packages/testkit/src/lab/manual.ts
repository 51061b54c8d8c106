/** Reads the commands of a procedure from the manual, so that a trial runs what an operator would type. */
import { readFileSync } from "node:fs";

/** Returns the commands of each `sh` block in a section, with continued lines joined. `page` is relative to docs/. */
export function commandBlocks(page: string, heading: string): string[][] {
  const text = readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), "utf8");
  const section = text.split(/^## /m).find((each) => each.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`docs/${page} has no section "${heading}"`);
  return [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block = ""]) =>
    block
      .replace(/^ *#.*\n/gm, "")
      .replace(/ *\\\n */g, " ")
      .trim()
      .split(/\n\s*/),
  );
}
