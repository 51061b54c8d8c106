/** The results so far, in a file, so that an interrupted run can continue. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { otherProgram } from "../../ovnha-program.ts";
import { textOf } from "../../processes.ts";
import type { CaseResult } from "./run-case.ts";

const TOP = fileURLToPath(new URL("../../../../..", import.meta.url));

function git(...args: readonly string[]): string {
  return spawnSync("git", args, { cwd: TOP, encoding: "utf8", maxBuffer: 2 ** 28 }).stdout?.trim() ?? "";
}

const SOURCES = ["--", ":(glob)packages/*/src/**"];

/** Returns the short hash of the commit, with "+" if the sources differ from it. */
export function revision(): string {
  return `${git("rev-parse", "--short", "HEAD") || "unknown"}${git("status", "--porcelain", ...SOURCES) === "" ? "" : "+"}`;
}

/** Returns a hash of the sources of all packages, and of any other build under test. A commit that changes only tests or documents keeps it. */
export function sourcesHash(): string {
  const hash = createHash("sha256");
  for (const path of git("ls-files", "--cached", "--others", "--exclude-standard", ...SOURCES)
    .split("\n")
    .sort())
    hash.update(`${path}\n${textOf(join(TOP, path))}`);
  const program = otherProgram();
  if (program !== undefined) hash.update(textOf(program));
  return hash.digest("hex").slice(0, 12);
}

export class RunRecord {
  /** It also has the transcripts, logs and disks of the cases that failed. */
  readonly folder: string;
  readonly #path: string;

  /** Results count only for the same `key`. */
  constructor(key: string, isFresh: boolean) {
    this.folder = join(TOP, "node_modules", ".cache", "pairs", key);
    this.#path = join(this.folder, "results.jsonl");
    if (isFresh) rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder, { recursive: true });
  }

  /** Returns every result, oldest first. */
  read(): CaseResult[] {
    return textOf(this.#path)
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as CaseResult);
  }

  add(result: CaseResult): void {
    appendFileSync(this.#path, `${JSON.stringify(result)}\n`);
  }
}
