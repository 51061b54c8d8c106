import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { helm, NODE } from "./chart.ts";
import { KeeperPod } from "./keeper-pod.ts";
import { IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { fetchPrograms } from "./programs.ts";

const TOP = join(import.meta.dirname, "../../../..");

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
  await lab.operator.must(...check.split(" "));
  await new KeeperPod(lab, NODE).says(/^idle/);
  await temporaryPodsRemoved(lab);
}

export function installWithoutGuard(lab: KubernetesLab): Promise<void> {
  return installAsInGuide(lab, "--set=diskGuard.enabled=false");
}

/** Applies the guide's values again, after {@link installAsInGuide}. */
export async function upgradeAsInGuide(lab: KubernetesLab): Promise<void> {
  const archive = readdirSync(lab.operator.machine.path("home")).find((name) => /^ovnha-.*\.tgz$/.test(name));
  await helm(lab, "upgrade", "ovnha", `./${archive}`, "--values=ovnha-values.yaml", "--wait");
}

/** Waits until the chart's hooks are gone, and the pods with which the keeper has watched their rollout. */
export async function temporaryPodsRemoved(lab: KubernetesLab): Promise<void> {
  await lab.until("ovnha's temporary pods to go", async () => {
    const objects = await lab.kubectl("get", "pods,jobs", "--output=name");
    return !/\/ovnha-(first-backup|disk-guard|files)/.test(objects);
  });
}
