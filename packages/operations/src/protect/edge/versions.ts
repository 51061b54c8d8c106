/** Finds the versions that the plan of an update names. */
import { HERE } from "@ovnha/cluster/core";
import { script } from "../host-scripts.ts";
import type { InstallFacts } from "../plan.ts";
import { PROGRAM } from "../units.ts";
import { hostAt } from "./hosts.ts";

const ASK_MS = 15_000;

/** Returns the versions of the new program and of those that it replaces, by SHA-256. A program that does not run is left out. */
export async function readVersions(
  { site, hosts, shipped }: Pick<InstallFacts, "site" | "hosts" | "shipped">,
  signal: AbortSignal | undefined,
): Promise<Map<string, string>> {
  const versions = new Map<string, string>();
  const ask = async (host: string, path: string, sha256: string): Promise<void> => {
    const asked = hostAt(site, host, signal).exec(script('node "$1" --version', path), { timeoutMs: ASK_MS });
    const version = (await asked.catch(() => undefined))?.stdout.trim() ?? "";
    if (/^\d[\w.+-]{0,30}$/.test(version)) versions.set(sha256, version);
  };
  const outdated = hosts.flatMap(({ name, program }) =>
    program === undefined || program === shipped.sha256 ? [] : ask(name, PROGRAM, program),
  );
  if (outdated.length > 0) await Promise.all([...outdated, ask(HERE, shipped.program, shipped.sha256)]);
  return versions;
}
