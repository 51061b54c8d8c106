/** Runs one part of the benchmark, `part.ts NAME`, and prints its rows as the last line. */
import { realOvs } from "@ovnha/testkit";
import type { Row } from "./table.ts";

/** These need no server. */
const ALONE = ["status", "paste", "simulator", "page", "verify", "offsite-requests", "changes"];

const [name = ""] = process.argv.slice(2);
if (!ALONE.includes(name) && realOvs() === "skip") {
  console.error(
    `${name} needs ovsdb-server: apt-get install openvswitch-switch openvswitch-common ovn-common ovn-central`,
  );
  process.exit(1);
}
const { run } = (await import(`../${name}.ts`)) as { readonly run: () => Promise<Row[]> | Row[] };
const rows = await run();
// A server or a timer that is left over must not keep the next part waiting.
process.stdout.write(`\n${JSON.stringify(rows)}\n`, () => process.exit(0));
