/** The sources of `ovnha restore --at`, which exist only while the command runs. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { PlanError, readSourceAt, type SourceAt, type SourceAtOptions } from "@ovnha/operations";
import type { Inputs } from "../backup/input.ts";
import { dateText } from "../file/text.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { siteArguments } from "../site/site.ts";
import { print } from "../terminal/text.ts";
import { reachBackups } from "./chart-backups.ts";
import { withBucket } from "./site-bucket.ts";

export class SourcesAt implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "ovnha-"));
  readonly #site: Site;
  readonly #atMs: number;
  readonly #flags: SiteFlags;
  readonly #inputs: Inputs;

  constructor(site: Site, atMs: number, flags: SiteFlags, inputs: Inputs) {
    this.#site = site;
    this.#atMs = atMs;
    this.#flags = flags;
    this.#inputs = inputs;
  }

  /** Without a path, it reads the members' logs, and then the continuous backup. */
  async read(path?: string): Promise<Omit<SourceAt, "place" | "lastWriteMs" | "warnings">> {
    const { terminal } = this.#inputs;
    const known = await memoryOf(this.#site, terminal).recall();
    const options = { ...known, atMs: this.#atMs, folder: this.#folder, path, signal: terminal.signal };
    const {
      place,
      lastWriteMs,
      warnings: _warnings,
      ...source
    } = await this.#find(options).finally(terminal.progress.clear);
    const text =
      source.endsEarly !== undefined
        ? `${source.databaseName} as of ${dateText(lastWriteMs)}, from ${place}`
        : `${source.databaseName} as of ${dateText(this.#atMs)}, from ${place} (last write: ${dateText(lastWriteMs)})`;
    print(
      { ...terminal, out: terminal.err },
      `Found ${text}.\nRestoring it discards all later writes. To restore single rows instead, use \`ovnha undelete${siteArguments(this.#flags)}\`.\n`,
    );
    return source;
  }

  /** Downloads the Helm chart's backups, and then those in the bucket, only as long as nothing covers the moment. */
  async #find(options: SourceAtOptions): Promise<SourceAt> {
    const { atMs, path } = options;
    const extensions = [
      (site: Site) => reachBackups(site, this.#inputs.terminal, atMs),
      (site: Site) => withBucket(site, this.#inputs, { atMs }),
    ];
    let site = this.#site;
    let attempt = readSourceAt(site, options);
    for (const extend of extensions) {
      try {
        return await attempt;
      } catch (error) {
        if (path !== undefined || !(error instanceof PlanError) || error.code !== "NOT_FOUND") throw error;
      }
      const extended = await extend(site);
      if (extended.backups !== site.backups) attempt = readSourceAt(extended, options);
      site = extended;
    }
    return attempt;
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
