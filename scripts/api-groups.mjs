// The sections of the API reference. A name belongs to the task with the longest prefix of its source file, relative to src/.
const TASKS = {
  ovsdb: {
    "Connect to a database": ["database/", "session/", "connection/", "runtime/"],
    "Run transactions": ["transaction/", "operation/"],
    "Monitor tables": ["replica/", "view/"],
    "Describe schemas and values": ["schema/", "value/", "datum/"],
    "Configure Open vSwitch": ["vswitch/"],
    "Encode JSON-RPC messages": ["wire/"],
  },
  ovn: {
    "Connect to a database": ["edge/", "verbs/"],
    "Apply a desired state": ["reconcile/"],
    "Describe schemas and values": ["schema/"],
    "Test without ovn-northd": ["edge/fake-northd"],
  },
  cluster: {
    "Parse cluster status": ["status/"],
    "Describe a site": ["site/", "reach/", "address"],
    "Observe the members": ["observe/", "control/"],
    "Diagnose problems": ["verdict/", "findings/", "notices/", "quorum/", "history/", "paste/"],
    "Export metrics": ["metrics/"],
    "Parse user input": ["input/"],
  },
  operations: {
    "Diagnose problems": ["examine/", "survey/", "execute/probe/"],
    "Recover from an outage": ["planners/recover/", "examine/edge/prepare-recovery"],
    "Restore and undelete": ["planners/restore/", "undelete/", "survey/edge/source"],
    "Restart or change members": ["planners/", "execute/gate/"],
    "Convert schemas": ["convert/"],
    "Show and execute plans": ["plan/", "execute/", "rehearse/"],
    "Automate recovery": ["keeper/", "protect/"],
    "Test a failover": ["planners/drill", "execute/drill/", "memory/drill"],
    "Read saved state": ["memory/"],
  },
  backup: {
    "Take backups": ["take/", "archive/", "follow/"],
    "List and rotate backups": ["catalogue/", "store/"],
    "Keep an off-site copy": ["offsite/"],
    "Verify backups": ["verify/", "rehearse/"],
    "Run ovsdb-tool": ["tool/"],
    "Check data directories": ["directories/"],
    "Low-level helpers": [
      "host/",
      "store/edge/digest",
      "store/edge/io-error",
      "store/edge/file-error",
      "verify/edge/pace",
    ],
  },
  dbfile: {
    "Inspect a file": ["file/", "inspect/", "record/", "survey/", "form/", "scan/"],
    "Read rows and their history": ["replay/", "rows/", "history/"],
    "Check files": ["check/", "quick-check/", "content/"],
    "Create and convert files": ["create/", "convert/"],
  },
  simulator: {
    "Write a scenario": ["scenario/", "verbs/", "agent/", "edge/shipped"],
    "Run a simulation": ["run/", "world/", "kernel/", "loaded/", "check/"],
    "Plan a safe restart": ["plan/", "odds/"],
    "Search for failures": ["search/", "explore/", "replay/", "edge/"],
    "Draw the results": ["picture/", "page/"],
    "Compare with real servers": ["twin/"],
  },
  server: {
    "Start a test server": ["edge/", "file/", "session/", "process/"],
    "Start a test cluster": ["cluster/"],
  },
  raft: {
    "Run a Raft node": ["node/", "open", "step", "status", "command/", "control", "replication/"],
    "Encode logs and messages": ["log/", "codec/", "message/"],
  },
  runner: { "Run commands": [""] },
};

const ERRORS = "Handle errors";
const HELPERS = "Low-level helpers";

/** Returns the section of a name that is declared in this file, and the section's position within its package. */
export function taskOf(file) {
  const [, library, path = ""] = /.*\/packages\/([^/]+)\/src\/(.*)/.exec(file) ?? [];
  const tasks = { ...TASKS[library], [ERRORS]: ["error", "plan/error"] };
  const [match] = Object.entries(tasks)
    .flatMap(([title, prefixes]) => prefixes.map((prefix) => ({ title, prefix })))
    .filter(({ prefix }) => path.startsWith(prefix))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  const title = match?.title ?? HELPERS;
  return { title, position: [...Object.keys(tasks), HELPERS].lastIndexOf(title) };
}
