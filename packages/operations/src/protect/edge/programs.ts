/** Reads the program that `protect` installs, and the versions of those that it replaces. */
import { readSync } from "node:fs";
import { open } from "node:fs/promises";
import { digestFile } from "@ovnha/backup/internal";
import { HERE } from "@ovnha/cluster/internal/core";
import { parseElf } from "../elf.ts";
import { script } from "../host-scripts.ts";
import type { InstallFacts } from "../plan.ts";
import { PROGRAM, type ProtectionFiles } from "../units.ts";
import { hostAt } from "./hosts.ts";

const ASK_MS = 15_000;

/** Adds the program's hash, and what it needs if it is the single executable. */
export async function readShipped(
  files: ProtectionFiles,
  signal: AbortSignal | undefined,
): Promise<InstallFacts["shipped"]> {
  const { sha256, bytes } = await digestFile(files.program, signal);
  await using file = await open(files.program);
  const elf = parseElf((offset, length) => {
    const buffer = new Uint8Array(length);
    if (offset < bytes) readSync(file.fd, buffer, 0, length, offset);
    return buffer;
  });
  return { ...files, sha256, binary: elf && { ...elf, bytes } };
}

/** Returns the versions of the new program and of those that it replaces, by SHA-256. A program that does not run is left out. */
export async function readVersions(
  { site, hosts, shipped }: Pick<InstallFacts, "site" | "hosts" | "shipped">,
  signal: AbortSignal | undefined,
): Promise<Map<string, string>> {
  const versions = new Map<string, string>();
  const ask = async (host: string, command: readonly string[], sha256: string): Promise<void> => {
    const asked = hostAt(site, host, signal).exec(script('"$@" --version', ...command), { timeoutMs: ASK_MS });
    const version = (await asked.catch(() => undefined))?.stdout.trim() ?? "";
    if (/^\d[\w.+-]{0,30}$/.test(version)) versions.set(sha256, version);
  };
  const outdated = hosts.flatMap(({ name, program }) =>
    program === undefined || program === shipped.sha256 ? [] : ask(name, [PROGRAM], program),
  );
  const own = shipped.binary === undefined ? ["node", shipped.program] : [shipped.program];
  if (outdated.length > 0) await Promise.all([...outdated, ask(HERE, own, shipped.sha256)]);
  return versions;
}
