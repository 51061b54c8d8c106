/** Tells the operator which server settings a plan keeps instead of restoring them. */
import { HERE } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import { describeSettings } from "../plan/server-settings.ts";
import type { SourceFacts } from "../survey/facts.ts";

/** Returns a warning for each source whose Connection or SSL rows could lock clients out. */
export function keptSettingsWarnings(sources: readonly SourceFacts[]): PlanFinding[] {
  return sources.flatMap(({ at, databaseName, keptSettings }): PlanFinding[] => {
    if (keptSettings === undefined || at !== HERE) return [];
    const text = `${databaseName} keeps ${describeSettings(keptSettings)}, because the backup's settings could lock clients out`;
    return [{ code: "SETTINGS_KEPT", text }];
  });
}
