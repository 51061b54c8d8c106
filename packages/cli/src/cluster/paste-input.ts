/** Reads pasted text from files, folders and standard input. */
import { addAbortSignal } from "node:stream";
import { ClusterError } from "@ovnha/cluster/core";
import { explainPaste, type PasteReport, readPastes } from "@ovnha/cluster";
import { UsageError } from "../terminal/errors.ts";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count } from "../terminal/text.ts";

const UNREAD_MAX = 10;

/** Returns the report, and the names that it has for the files. `-` is standard input. */
export async function readPasted(
  files: readonly string[],
  { err, signal }: Terminal,
  databases?: readonly string[],
): Promise<{ readonly names: readonly string[]; readonly report: PasteReport }> {
  if (files.includes("-") && process.stdin.isTTY) err("Paste the text. Then press Enter and Ctrl-D.\n");
  const sources = [...new Set(files)].map((file) =>
    file === "-" ? { name: "standard input", content: addAbortSignal(signal, process.stdin) } : file,
  );
  try {
    const { texts, unread } = await readPastes(sources, { signal });
    for (const why of unread.slice(0, UNREAD_MAX)) err(`ovnha: skipped: ${visibleLine(why.replace(/\n +/, " "))}\n`);
    if (unread.length > UNREAD_MAX) err(`ovnha: skipped ${count(unread.length - UNREAD_MAX, "more file")}\n`);
    const named = texts.map((text) => ({ ...text, name: visibleLine(text.name) }));
    const names = named.length === 0 ? files.map((file) => visibleLine(file)) : named.map(({ name }) => name);
    return { names, report: explainPaste(named, { databases }) };
  } catch (error) {
    throw error instanceof ClusterError && error.code !== "ABORTED" ? new UsageError(error.message) : error;
  }
}
