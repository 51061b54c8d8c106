/**
 * Executes a plan in a process of its own, which kills itself at a point: `executor.ts FILE POINT STEP [undo]`. A point is a type
 * of progress, and how many of them pass before: `action 2`.
 */
import { readFileSync } from "node:fs";
import type { Site } from "@ovnha/cluster/internal/core";
import { execute, type Plan, type Progress } from "../../../src/index.ts";

const [file = "", point = "", target = "", direction] = process.argv.slice(2);
const { plan, site } = JSON.parse(readFileSync(file, "utf8")) as { readonly plan: Plan; readonly site: Site };
const [type, nth = "0"] = point.split(" ");
let left = Number(nth);
const onProgress = (progress: Progress): void => {
  if (progress.type !== type || progress.type === "note" || progress.step.id !== target) return;
  if (left-- === 0) process.kill(process.pid, "SIGKILL");
};
const result = await execute(plan, { site, onProgress, ...(direction === "undo" ? { undo: "lose writes" } : {}) });
process.stdout.write(
  `${JSON.stringify({ outcome: result.outcome, ...("reason" in result ? { reason: result.reason } : {}) })}\n`,
);
process.exit(result.outcome === "stopped" ? 1 : 0);
