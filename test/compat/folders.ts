/** Temporary folders for one test each. Commands change what they open, so they get a copy. */
import { chmodSync, cpSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { FIXTURES } from "./baseline.ts";

export function emptyFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "ovnha-compat-")));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A copy of the files that a release stored. Git keeps no modes, and ovnha refuses files that other users can write. */
export function copyOfStored(release: string): string {
  const folder = emptyFolder();
  cpSync(join(FIXTURES, release, "stored"), folder, { recursive: true });
  for (const name of ["", ...readdirSync(folder, { recursive: true, encoding: "utf8" })])
    chmodSync(join(folder, name), statSync(join(folder, name)).isDirectory() ? 0o700 : 0o600);
  return folder;
}
