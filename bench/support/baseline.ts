/** An earlier version of ovnha, for the parts that compare the present code with it. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "@ovnha/testkit";

const REPOSITORY = fileURLToPath(new URL("../..", import.meta.url));

export type Baseline = { readonly program: string; readonly chart: string };

/** Returns the files of a commit: from the built checkout that OVNHA_BASELINE names, or else built from the git history. */
export function findBaseline(commit: string): Baseline {
  const named = process.env["OVNHA_BASELINE"];
  const checkout = named ? resolve(process.env["INIT_CWD"] ?? ".", named) : buildFromHistory(commit);
  const program = join(checkout, "packages/cli/dist/ovnha.mjs");
  if (!existsSync(program))
    throw new Error(`${program} does not exist; set OVNHA_BASELINE to a checkout of ${commit} after npm run build`);
  return { program, chart: join(checkout, "packages/cli/deploy/chart") };
}

function buildFromHistory(commit: string): string {
  const checkout = join(temporaryFolder(), commit);
  const run = (cwd: string, command: string, ...args: readonly string[]): void => {
    execFileSync(command, args, { cwd, stdio: ["ignore", "ignore", "inherit"] });
  };
  mkdirSync(checkout);
  try {
    run(REPOSITORY, "git", "archive", `--output=${checkout}.tar`, commit);
  } catch (cause) {
    throw new Error(`git cannot export ${commit}; run git fetch --unshallow, or set OVNHA_BASELINE`, { cause });
  }
  run(checkout, "tar", "-xf", `${checkout}.tar`);
  run(checkout, process.execPath, "scripts/build.mjs");
  return checkout;
}
