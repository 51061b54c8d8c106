/** All disks are lost while a continuous backup runs. `ovnha recover` then runs the plan of the keeper's restore, without its wait. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand, waitFor } from "@ovnha/testkit";
import { type Lab, LIMIT_MS, runByHand, runOvnha, wipe } from "./large-site.ts";
import { type Churn, checkNoRowLost, loseTwoDisks, untilBack } from "./outage.ts";
import { LASTING_PODS } from "./pod-network.ts";
import { NPM_COMMAND } from "./programs.ts";

/** In ms. */
export type RestoreTimes = {
  readonly oursMs: number;
  readonly byHandMs: number;
  readonly undeleteMs: number;
  readonly compactMs: number;
};

/** Restores the same continuous file with ovnha and by hand. In between, `undelete` looks for one of the deleted ports. */
export async function restoreContinuous(lab: Lab, churn: Churn): Promise<RestoreTimes> {
  const backups = join(lab.folder, "backups");
  rmSync(backups, { recursive: true, force: true });
  mkdirSync(backups);
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
  const env = { ...process.env, XDG_STATE_HOME: join(backups, "state") };
  using follower = spawn(process.execPath, [NPM_COMMAND, "backup", "take", "--follow", "--site", lab.path], {
    env,
    stdio: ["ignore", "ignore", "inherit"],
  });
  const state = await waitFor(async () => globSync(join(backups, "continuous", "*.stream.json"))[0], {
    what: "a continuous backup",
  });
  const file = state.replace(/\.stream\.json$/, "");
  const outage = await loseTwoDisks(lab, churn);
  follower.kill("SIGINT");
  await once(follower, "exit");

  await wipe(outage.survivor);
  const ours = await untilBack(lab, outage, () => runOvnha(lab, ["recover"]));
  await checkNoRowLost(lab, outage);
  const undelete = await runOvnha(lab, [
    "undelete",
    "Logical_Switch_Port",
    `${outage.group}-${LASTING_PODS}`,
    "--dry-run",
  ]);
  const beforeMs = performance.now();
  await runCommand("ovsdb-tool", ["compact", file, join(backups, "compacted")], LIMIT_MS);
  const compactMs = performance.now() - beforeMs;

  await Promise.all(lab.site.members.map(wipe));
  const byHand = await untilBack(lab, outage, () => runByHand(lab, file, 1_000));
  await checkNoRowLost(lab, outage);
  return { oursMs: ours.allMs, byHandMs: byHand.allMs, undeleteMs: undelete.wallMs, compactMs };
}
