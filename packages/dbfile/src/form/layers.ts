/** The layers around a database, and the shell command that removes them. */
import { shellWord } from "@ovnha/client/util/shell-word";
import type { Compression, Form } from "./form.ts";

/** `entry` is the name as the archive has it. */
export type Layer = { readonly form: Compression } | { readonly form: "tar" | "zip"; readonly entry: string };

/**
 * Returns the name under which an entry is shown and can be asked for. It never leaves the archive when a path is resolved, and
 * has no control characters.
 */
export function entryName(stored: string): string {
  const parts = stored.split(/[/\\]/).filter((part) => part !== "" && part !== ".");
  return parts.map((part) => (part === ".." ? "__" : part.replace(/\p{Cc}/gu, "_"))).join("/") || "_";
}

/**
 * Returns the command that writes what is inside to a new file in the current folder. The new name never is that of a database
 * which a server might use. `file` is the file on the disk, and `path` also names the entry.
 */
export function unpackCommand(
  file: string,
  path: string,
  layers: readonly Layer[],
  { filter, tool }: Extract<Form, { readonly kind: "unopened" }>,
): string {
  const source = shellWord(file.startsWith("-") ? `./${file}` : file);
  const target = `${path.slice(path.lastIndexOf("/") + 1)}.unpacked`;
  if (tool === "7z" && layers.length === 0) return `7z x ${shellWord(`-o${target}`)} ${source}`;
  const steps = layers.map((layer) => {
    if (layer.form === "tar") return `tar -xOf - -- ${shellWord(layer.entry)}`;
    if (layer.form === "zip") return `unzip -p ${source} ${shellWord(layer.entry.replace(/^-|[[*?\\]/g, "\\$&"))}`;
    return `${layer.form} -dc`;
  });
  const [first = "cat", ...rest] = [...steps, ...(filter?.split(" | ") ?? [])];
  return `${[layers[0]?.form === "zip" ? first : `${first} < ${source}`, ...rest].join(" | ")} > ${shellWord(target)}`;
}
