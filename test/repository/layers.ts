/** The order of the packages, and of the directories inside the larger ones. `layers.test.ts` enforces it. */

/**
 * What each package may import, by directory name. A bare name allows all entries of that package, and `NAME/core` also
 * allows `NAME/internal/core`. Every package may import `ovsdb/util/*`. `cli` and `testkit` may import everything.
 */
export const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  ovsdb: [],
  raft: [],
  runner: [],
  dbfile: ["ovsdb/core", "ovsdb/internal", "raft"],
  ovn: ["ovsdb"],
  cluster: ["ovsdb", "raft", "runner", "dbfile"],
  simulator: ["raft", "cluster/core"],
  server: ["ovsdb/core", "ovsdb/internal", "ovsdb/transport", "raft", "dbfile", "cluster/core"],
  backup: ["ovsdb", "dbfile", "runner", "cluster"],
  operations: ["ovsdb", "dbfile", "runner", "cluster", "backup", "simulator/core", "ovn/internal"],
};

/** What a package's tests may import in addition, apart from the testkit and the package itself. */
export const TESTS_MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  server: ["ovsdb", "cluster"],
  simulator: ["server"],
  ovn: ["server"],
  operations: ["ovn"],
};

/** Packages whose directories are layers: each imports only from those before it. */
export const DIRECTORY_ORDER: Readonly<Record<string, readonly string[]>> = {
  backup: [
    ...["store", "catalogue", "offsite", "identify", "remote", "host", "directories"],
    ...["take", "verify", "archive", "follow", "tool", "rebuild", "rehearse"],
  ],
  cluster: [
    ...["input", "status", "control", "site", "reach", "observe", "quorum", "history", "identity", "advice"],
    ...["findings", "verdict", "notices", "paste", "metrics"],
  ],
  cli: [
    ...["terminal", "site", "report", "page", "types", "backup", "file", "change", "cluster", "drill", "keep"],
    ...["protect", "sandbox", "sim", "reference"],
  ],
  operations: [
    ...["plan", "survey", "memory", "steps", "northd", "planners", "rehearse", "execute", "convert", "examine"],
    ...["keeper", "protect", "undelete"],
  ],
};

/** Files directly in `src/` that every directory of their package may import. */
export const BELOW_ALL_DIRECTORIES: readonly string[] = [
  "address.ts",
  "command.ts",
  "counts.ts",
  "error.ts",
  "safety.ts",
  "version.ts",
];
