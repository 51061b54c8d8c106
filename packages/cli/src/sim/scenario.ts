/** The scenarios that a command line names, with settings: `s5`, `my-plan.yaml`, `s1@3.1.0`, `s1@timer=5s,members=5`. */
import { existsSync } from "node:fs";
import { parseDuration } from "@ovnha/client/util/quantities";
import { profileOf } from "@ovnha/raft";
import type { Scenario } from "@ovnha/simulator/core";
import { InvalidArgumentError } from "commander";

export const SCENARIO_HELP = "a file or built-in name: s5, s5@3.1.0,timer=5s";

export async function readScenario(text: string): Promise<Scenario> {
  const { findScenario } = await import("@ovnha/simulator");
  const { source, settings } = splitSettings(text);
  const scenario = findScenario(source);
  return settings === undefined ? scenario : change(scenario, settings);
}

/** Splits an argument into a file or built-in name, and the settings after "@". A file name may contain "@" too. */
export function splitSettings(text: string): { readonly source: string; readonly settings?: string } {
  const at = existsSync(text) ? -1 : text.lastIndexOf("@");
  return at < 0 ? { source: text } : { source: text.slice(0, at), settings: text.slice(at + 1) };
}

/** Returns the scenario with another release, election timer, size or behaviour. */
export async function change(scenario: Scenario, settings: string): Promise<Scenario> {
  const { withSettings } = await import("@ovnha/simulator/internal/core");
  return withSettings(scenario, settings);
}

/** The time or the condition between two stops. */
export function readWait(text: string): number | "healthy" | "joined" {
  const wait = text === "healthy" || text === "joined" ? text : parseDuration(text);
  if (wait !== undefined) return wait;
  throw new InvalidArgumentError('Expected a duration such as 40s or 1m30s, "healthy" or "joined".');
}

/** A release of Open vSwitch that the simulator knows. */
export function release(text: string): string {
  try {
    profileOf(text);
    return text;
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}
