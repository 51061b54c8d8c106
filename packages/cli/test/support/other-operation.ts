/** The claim of an operation that runs on another machine. */
import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Puts it beside a database file, until the result is disposed. It counts for a minute. */
export function otherOperation(file: string, kind = "restore"): Disposable {
  const path = join(dirname(file), "ovnha-claim.f-1-1-f");
  writeFileSync(path, JSON.stringify({ kind, by: "ann@elsewhere, process 1" }));
  return { [Symbol.dispose]: () => rmSync(path, { force: true }) };
}
