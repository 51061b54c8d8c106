/** kolla runs its containers with Docker or with Podman, and each engine can keep its volumes anywhere. */
import type { Runner } from "@ovnha/runner";
import { KOLLA, kollaUnit } from "../../site/layouts/hosts.ts";
import { baseName, type DatabaseKey, type DatabaseLayout, type LayoutProfile } from "../../site/profile.ts";

const ASK_MS = 10_000;
const USUAL_VOLUMES = { docker: "/var/lib/docker/volumes", podman: "/var/lib/containers/storage/volumes" } as const;

export interface KollaHost {
  /** The profile, with the engine and the files of this host. */
  readonly profile: LayoutProfile;
  /** The databases whose volume the engine did not name. Their files are assumed at the engine's usual place. */
  readonly assumed: readonly DatabaseKey[];
}

/** Reads the engine from the units, and asks it for the volumes. */
export async function kollaHost(
  runner: Runner,
  serves: readonly DatabaseKey[],
  signal: AbortSignal | undefined,
): Promise<KollaHost> {
  const limits = { timeoutMs: ASK_MS, signal };
  const { stdout: units } = await runner.run("cat", serves.map(kollaUnit), limits);
  const engine = /^ExecStart=\S*\bpodman /m.test(units) ? "podman" : "docker";
  const assumed: DatabaseKey[] = [];
  const layout = async (key: DatabaseKey): Promise<DatabaseLayout> => {
    const usual = KOLLA.databases[key];
    const volume = `ovn_${key}_db`;
    const inspect = [engine, "volume", "inspect", "--format={{.Mountpoint}}", volume];
    // Through env, a missing engine is an exit code on this machine too.
    const { stdout } = await runner.run("env", inspect, limits);
    const [named] = /^\/.+/m.exec(stdout) ?? [];
    if (named === undefined && serves.includes(key)) assumed.push(key);
    const folder = named ?? `${USUAL_VOLUMES[engine]}/${volume}/_data`;
    return { ...usual, file: `${folder}/${baseName(usual.file)}`, toolPrefix: [engine, ...usual.toolPrefix.slice(1)] };
  };
  const databases = { nb: await layout("nb"), sb: await layout("sb") };
  return { profile: { ...KOLLA, databases, values: { engine } }, assumed };
}
