/** Follows the advice on three simulated members, each with its own fault. */
import { failureLines, followAdvice } from "@ovnha/testkit/advice/driver";
import { expect } from "vitest";
import { FAULTS, type Fault, NB, State } from "../rehearse/states.ts";
import { type Circumstances, SimulatedSite } from "./simulated-site.ts";

/** A simulated server with a torn file is just a dead one. */
export const MEMBER_FAULTS: Fault[] = (Object.keys(FAULTS) as Fault[]).filter(
  (name) => name !== "torn" && name !== "power cut",
);

/**
 * The model has no backups, so only the saved state shows that a majority was rolled back while the last member is unreachable.
 * Without it, the missing writes survive only if that member's server stays down when its host returns.
 */
export const PREPARED: Circumstances = { hasSavedState: true, startsAtBoot: true };

export async function expectWayOut(
  faults: readonly (Fault | "none")[],
  version: string,
  seed: number,
  circumstances: Circumstances = {},
): Promise<void> {
  const state = new State(3, NB, version);
  for (const [index, fault] of faults.entries()) if (fault !== "none") state.with(fault, index + 1);
  const site = new SimulatedSite(state, seed, circumstances);
  const failures = failureLines(await followAdvice(site));
  const situation = JSON.stringify([faults, version, seed, circumstances]);
  expect(failures, [situation, ...site.transcript].join("\n")).toEqual([]);
}
