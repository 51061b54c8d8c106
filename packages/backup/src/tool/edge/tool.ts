/** The entry to ovsdb-tool(1) and its native replacement. */
import { BackupError } from "../../error.ts";
import { checkOptions, type GuardedCall } from "../../safety.ts";
import { nativeTool } from "./native-tool.ts";
import { programTool } from "./ovsdb-tool.ts";
import type { OvsdbTool, ToolOptions } from "./types.ts";

/**
 * Returns the subcommands of ovsdb-tool(1) as typed calls. Most of them work without the program.
 *
 *     const tool = ovsdbTool({ engine: "auto" });
 *     const source = "/var/lib/ovn/ovnnb_db.db";
 *     await tool.clusterToStandalone({ target: "/backup/nb.db", source });
 *
 * Targets are always new files: a call never overwrites one, and leaves none behind if it fails.
 *
 * @throws BackupError `ARGUMENT`; each call `NO_TOOL`, `TOOL_FAILED`, `EXISTS`, `UNSUPPORTED`, `LIMIT`, `ABORTED`, …
 */
export function ovsdbTool(options: ToolOptions = {}): OvsdbTool {
  const tool = chooseEngine(options);
  return {
    ...tool,
    compact: guarded("compact", tool.compact),
    convert: guarded("convert", tool.convert),
    transact: guarded("transact", tool.transact),
    joinCluster: guarded("joinCluster", tool.joinCluster),
    fixCluster: guarded("fixCluster", tool.fixCluster),
    rejoinCluster: guarded("rejoinCluster", tool.rejoinCluster),
  };
}

/** Checks the safety options in each argument of a method that writes. */
function guarded<Given extends unknown[], Result>(
  name: GuardedCall,
  method: (...given: Given) => Promise<Result>,
): (...given: Given) => Promise<Result> {
  return async (...given) => {
    for (const argument of given) checkOptions(name, argument);
    return method(...given);
  };
}

function chooseEngine(options: ToolOptions): OvsdbTool {
  const { engine = "auto", runner, command } = options;
  const isElsewhere = runner !== undefined || command !== undefined;
  if (engine === "ovsdb-tool" || (engine === "auto" && isElsewhere)) return programTool(options);
  const native = nativeTool();
  if (engine === "native") {
    if (runner === undefined) return native;
    throw new BackupError(
      "ARGUMENT",
      "the native engine works only on this machine; remove the runner, or use the ovsdb-tool engine",
    );
  }
  const { query, transact, fixCluster } = programTool(options);
  return { ...native, engine: "auto", query, transact, fixCluster };
}
