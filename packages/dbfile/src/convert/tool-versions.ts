/** How releases of ovsdb-tool handle schema changes in a clustered file. */
import { DbFileError } from "../error.ts";

/** The first release of each branch that is correct; the branches between them have no correct release. */
const CORRECT_SINCE: readonly (readonly [major: number, minor: number, patch: number])[] = [
  [2, 17, 7],
  [3, 0, 5],
  [3, 1, 2],
  [3, 2, 0],
];

/**
 * Returns whether `ovsdb-tool cluster-to-standalone` of this release applies schema changes in the log. Releases before
 * 2.17.7, 3.0.5 and 3.1.2 keep the old schema, and silently empty sets and maps of rows that existed before the change.
 *
 * @throws DbFileError `ARGUMENT` if `version` is not a version such as `3.1.0`
 */
export function appliesSchemaChanges(version: string): boolean {
  const parts = /^(\d{1,4})\.(\d{1,4})\.(\d{1,4})(?![\d.])/.exec(version)?.slice(1).map(Number);
  if (parts === undefined)
    throw new DbFileError(
      "ARGUMENT",
      `${JSON.stringify(version)} is not an Open vSwitch version. Use a version such as 3.1.0`,
    );
  const [major = 0, minor = 0, patch = 0] = parts;
  const own = CORRECT_SINCE.find((since) => since[0] === major && since[1] === minor);
  return own === undefined ? major > 3 || (major === 3 && minor > 2) : patch >= own[2];
}
