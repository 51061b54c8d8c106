/** Reads the output of `ovnha … --json`, so that trials depend on codes and values instead of sentences. */
import assert from "node:assert/strict";
import type { Ran } from "./hub.ts";

type Coded = { readonly code: string };

/** The keys that the trials read. docs/reference/json.md lists them for each command. */
export type JsonReport = {
  readonly plan?: {
    readonly blockers: readonly unknown[];
    readonly warnings: readonly unknown[];
    readonly steps: readonly { readonly input?: string }[];
    readonly questions?: readonly unknown[];
  };
  readonly result?: { readonly outcome: string };
  readonly error?: Coded & { readonly message: string };
  readonly health?: string;
  readonly state?: string;
  readonly operations?: readonly unknown[];
  readonly nextStep?: { readonly state: string; readonly actions: readonly string[] };
  readonly unprotected?: readonly (Coded & { readonly text: string })[];
  readonly lostProtection?: readonly Part[];
  readonly parts?: readonly Part[];
  readonly warnings?: readonly Coded[];
  readonly repair?: { readonly wouldRestore?: boolean };
};
type Part = { readonly name: string; readonly state: string; readonly text: string };

/** Returns an empty report if the command has printed none. */
export function reportOf({ stdout }: Pick<Ran, "stdout">): JsonReport {
  return stdout === "" ? {} : JSON.parse(stdout);
}

/** Returns the findings, notices, blockers and errors at any depth of a report. */
export function codedIn(value: unknown): Coded[] {
  if (typeof value !== "object" || value === null) return [];
  const own = "code" in value && typeof value.code === "string" ? [value as Coded] : [];
  return [...own, ...Object.values(value).flatMap(codedIn)];
}

/** Returns whether any part of a value names all of these members, paths or commands. */
export function names(value: unknown, ...values: readonly string[]): boolean {
  return values.every((each) => (JSON.stringify(value) ?? "").includes(each));
}

/** Returns whether a report has an entry with this code that names all of the values. */
export function hasCode(ran: Ran, code: string, ...values: readonly string[]): boolean {
  return codedIn(reportOf(ran)).some((entry) => entry.code === code && names(entry, ...values));
}

/** Throws unless {@link hasCode}. */
export function mustHaveCode(ran: Ran, code: string, ...values: readonly string[]): void {
  assert(hasCode(ran, code, ...values), `the report lacks ${[code, ...values].join(", ")}`);
}

/** Throws unless the command has exited with 1 instead of running its plan, and the blockers name all of these codes and values. */
export function mustBeRefused(ran: Ran, ...values: readonly string[]): void {
  const { plan, result } = reportOf(ran);
  const { blockers = [] } = plan ?? {};
  assert(ran.code === 1 && result === undefined && blockers.length > 0, `not refused; the exit code is ${ran.code}`);
  assert(names(blockers, ...values), `the blockers lack ${values.join(", ")}: ${JSON.stringify(blockers)}`);
}

/** Returns the part of `protect --check` with this name. */
export function partOf({ parts = [] }: JsonReport, name: string): Part | undefined {
  return parts.find((part) => part.name === name);
}
