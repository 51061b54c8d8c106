/** The sources of `ovnha restore --at`, which exist only while the command runs. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { readSourceAt, type SourceAt } from "@ovnha/operations/site";
import { dateText } from "../file/text.ts";
import { memoryOf } from "../site/memory.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export class SourcesAt implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "ovnha-"));
  readonly #site: Site;
  readonly #atMs: number;
  readonly #terminal: Terminal;

  constructor(site: Site, atMs: number, terminal: Terminal) {
    this.#site = site;
    this.#atMs = atMs;
    this.#terminal = terminal;
  }

  /** Without a path, it reads the members' logs. */
  async read(path?: string): Promise<Omit<SourceAt, "place" | "lastWriteMs" | "warnings">> {
    const terminal = this.#terminal;
    const known = await memoryOf(this.#site, terminal).recall();
    const options = { ...known, atMs: this.#atMs, folder: this.#folder, path, signal: terminal.signal };
    const { place, lastWriteMs, warnings, ...source } = await readSourceAt(this.#site, options).finally(
      terminal.progress.clear,
    );
    const text = `${source.databaseName} as of ${dateText(this.#atMs)}, from ${place}; its last write is of ${dateText(lastWriteMs)}`;
    print(
      { ...terminal, out: terminal.err },
      `${text}. Every later write is lost; for single rows, use ovnha undelete.\n${warnings.map((warning) => `warning: ${warning}\n`).join("")}`,
    );
    return source;
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
