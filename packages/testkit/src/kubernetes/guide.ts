import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { firstBackupRemoved, helm, NODE } from "./chart.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { fetchPrograms } from "./programs.ts";

const TOP = join(import.meta.dirname, "../../../..");
const NO_GUARD = "--set=diskGuard.enabled=false";

/** Installs ovnha with the values and commands of docs/operate/install.md. Returns when the keeper is idle. */
export async function installAsInGuide(lab: KubernetesLab, ...helmFlags: readonly string[]): Promise<void> {
  const guide = readFileSync(join(TOP, "docs/operate/install.md"), "utf8");
  const [, values = "", install = "", check = ""] =
    /```yaml\n(.*?)```\s+```sh\nhelm (.*?)\novnha (.*?)\n/s.exec(guide) ?? [];
  const home = lab.operator.machine.path("home");
  await lab.importOvnha(IMAGE);
  const archive = execFileSync(process.execPath, ["scripts/release-containers.mjs", "package", IMAGE, home], {
    cwd: TOP,
    env: { PATH: join(fetchPrograms(), "bin") },
    encoding: "utf8",
  });
  // A packaged chart names its image.
  writeFileSync(join(home, "ovnha-values.yaml"), values.replace(/^image.*\n/gm, ""));
  await helm(lab, ...install.replace('"$CHART"', archive.trim().replace(home, ".")).split(" "), ...helmFlags);
  // The check may fail for a site that has no disk guard.
  if (!helmFlags.includes(NO_GUARD)) await lab.operator.must(...check.split(" "));
  await new KeeperPod(lab, NODE).says(/^idle/);
  await firstBackupRemoved(lab);
}

export function installWithoutGuard(lab: KubernetesLab): Promise<void> {
  const hasGuard = /^diskGuard:/m.test(readFileSync(join(TOP, "packages/cli/deploy/chart/values.yaml"), "utf8"));
  return installAsInGuide(lab, ...(hasGuard ? [NO_GUARD] : []));
}
