/** Whether a restore takes back a schema conversion. */
import type { RestoreFacts } from "../../survey/facts.ts";
import { compareVersions, type Findings } from "../findings.ts";
import { ovnha } from "@ovnha/cluster/internal";

/** Compares each source with the members' files, whose schema can be newer than the one that is installed on the hosts. */
export function checkSchema({ sources, references = [] }: RestoreFacts, findings: Findings): void {
  for (const { database, databaseName, schemaVersion: restored } of sources) {
    const present = references.find((file) => file.database === database && file.schemaVersion)?.schemaVersion;
    if (restored === undefined || present === undefined || compareVersions(restored, present) >= 0) continue;
    findings.warn(
      "SCHEMA_OLD",
      `the restore downgrades the ${databaseName} schema from ${present} to ${restored}, ` +
        "so clients that need the newer schema will fail",
      {
        text: "run {command} after the restore to upgrade the schema again",
        command: ovnha("convert"),
        needs: "earlier-steps",
      },
    );
  }
}
