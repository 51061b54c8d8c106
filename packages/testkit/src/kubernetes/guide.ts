import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { helm } from "./chart.ts";
import { IMAGE } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { fetchPrograms } from "./programs.ts";

const TOP = join(import.meta.dirname, "../../../..");

export async function installAsInGuide(lab: KubernetesLab): Promise<void> {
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
  await helm(lab, ...install.replace('"$CHART"', archive.trim().replace(home, ".")).split(" "));
  await lab.operator.must(...check.split(" "));
}
