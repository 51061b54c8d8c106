/** The sources of `ovnha restore --at`, which exist only while the command runs. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { PlanError } from "@ovnha/operations/core";
import { readSourceAt, type SourceAt, type SourceAtOptions } from "@ovnha/operations/site";
import { dateText } from "../file/text.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { siteArguments } from "../site/site.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { reachBackups } from "./chart-backups.ts";

export class SourcesAt implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "ovnha-"));
  readonly #site: Site;
  readonly #atMs: number;
  readonly #flags: SiteFlags;
  readonly #terminal: Terminal;

  constructor(site: Site, atMs: number, flags: SiteFlags, terminal: Terminal) {
    this.#site = site;
    this.#atMs = atMs;
    this.#flags = flags;
    this.#terminal = terminal;
  }

  /** Without a path, it reads the members' logs, and then the continuous backup. */
  async read(path?: string): Promise<Omit<SourceAt, "place" | "lastWriteMs" | "warnings">> {
    const terminal = this.#terminal;
    const known = await memoryOf(this.#site, terminal).recall();
    const options = { ...known, atMs: this.#atMs, folder: this.#folder, path, signal: terminal.signal };
    const { place, lastWriteMs, mayEndEarly, warnings, ...source } = await this.#find(options).finally(
      terminal.progress.clear,
    );
    const text =
      mayEndEarly === true
        ? `${source.databaseName} as of ${dateText(lastWriteMs)}, from ${place}. This data ends before the requested time, ${dateText(this.#atMs)}`
        : `${source.databaseName} as of ${dateText(this.#atMs)}, from ${place} (last write: ${dateText(lastWriteMs)})`;
    print(
      { ...terminal, out: terminal.err },
      `Found ${text}.\nRestoring it discards all later writes. To restore single rows instead, use \`ovnha undelete${siteArguments(this.#flags)}\`.\n${warnings.map((warning) => `warning: ${warning}\n`).join("")}`,
    );
    return source;
  }

  /** Downloads the Helm chart's backups only if the members' logs do not cover the moment. */
  async #find(options: SourceAtOptions): Promise<SourceAt> {
    try {
      return await readSourceAt(this.#site, options);
    } catch (error) {
      if (options.path !== undefined || !(error instanceof PlanError) || error.code !== "NOT_FOUND") throw error;
      const site = await reachBackups(this.#site, this.#terminal, options.atMs);
      if (site.backups === this.#site.backups) throw error;
      return await readSourceAt(site, options);
    }
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
