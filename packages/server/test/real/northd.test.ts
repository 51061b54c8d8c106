/** ovn-northd between two of our servers writes the Southbound rows that it writes between two real ones. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject } from "@ovnha/client/core";
import { ovsVersion, SCHEMAS } from "@ovnha/testkit/environment";
import { runCommand, startProcess, temporaryFolder } from "@ovnha/testkit/processes";
import { dumpRows, type RawJson } from "@ovnha/testkit/raw-client";
import { startStandalone } from "@ovnha/testkit/server";
import { expect, test } from "vitest";
import { startServer } from "../../src/index.ts";

/** One switch, router or port at a time: ovn-northd gives out their keys in the order of a hash. */
const COMMANDS = [
  "ls-add sw0",
  "ls-add sw1",
  "lsp-add sw0 p0 -- lsp-set-addresses p0 0a:00:00:00:00:01",
  "lsp-add sw1 p1",
  "lr-add r0",
  "lrp-add r0 r0-sw0 0a:00:00:00:01:01 10.0.0.1/24",
  "lsp-add sw0 sw0-r0 -- set Logical_Switch_Port sw0-r0 type=router addresses=router options:router-port=r0-sw0",
  "acl-add sw0 to-lport 1000 ip4 allow-related",
  "lb-add lb0 10.1.0.1:80 10.0.0.2:8080 -- ls-lb-add sw0 lb0",
  "pg-add pg0 p0",
  "ls-del sw1",
];

async function southboundAfter(nb: string, sb: string): Promise<Record<string, string[]>> {
  const folder = temporaryFolder();
  const nbctl = (words: string): Promise<string> =>
    runCommand("ovn-nbctl", [`--db=${nb}`, ...words.split(" ")], 60_000);
  // ovn-northd would draw these at random.
  await nbctl("set NB_Global . options:mac_prefix=0a:00:00 options:svc_monitor_mac=0a:00:00:00:ff:ff");
  await nbctl("set NB_Global . options:svc_monitor_mac_dst=0a:00:00:00:ff:fe");
  const args = [`--ovnnb-db=${nb}`, `--ovnsb-db=${sb}`, `--unixctl=${folder}/ctl`];
  const northd = startProcess("ovn-northd", args, join(folder, "output"));
  const exited = once(northd, "exit");
  try {
    for (const command of [...COMMANDS, "sync"]) await nbctl(`--wait=sb ${command}`);
    return withoutUuids(await dumpRows(sb, "OVN_Southbound"));
  } finally {
    northd.kill("SIGKILL");
    await exited;
  }
}

/** Each row as a text in which a reference is replaced by the row that it refers to. */
function withoutUuids(tables: Awaited<ReturnType<typeof dumpRows>>): Record<string, string[]> {
  const rows = new Map([...tables.values()].flatMap((table) => [...table]));
  const valueText = (json: RawJson, depth: number): string => {
    if (!Array.isArray(json)) return JSON.stringify(json).replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID");
    const [first, second] = json as readonly RawJson[] as readonly [RawJson, RawJson];
    if (first === "uuid") return depth === 0 ? "UUID" : rowText(rows.get(second as string) ?? {}, depth - 1);
    // The hint is the beginning of a Northbound uuid.
    if (first === "stage-hint") return first;
    if (first !== "set" && first !== "map") return `${valueText(first, depth)}=${valueText(second, depth)}`;
    return `[${(second as readonly RawJson[]).map((each) => valueText(each, depth)).sort()}]`;
  };
  const rowText = ({ _uuid, _version, ...columns }: Record<string, RawJson>, depth: number): string =>
    `{${Object.entries(columns)
      .map(([name, value]) => `${name}:${valueText(value, depth)}`)
      .sort()}}`;
  return Object.fromEntries(
    [...tables].map(([name, table]) => [name, [...table.values()].map((row) => rowText(row, 2)).sort()]),
  );
}

test.skipIf(ovsVersion() === undefined)("ovn-northd makes the same Southbound rows", async () => {
  const serve = (path: string) => startServer({ schema: JSON.parse(readFileSync(path, "utf8")) as JsonObject });
  await using nb = await serve(SCHEMAS.northbound);
  await using sb = await serve(SCHEMAS.southbound);
  await using realNb = await startStandalone({ schemas: [SCHEMAS.northbound] });
  await using realSb = await startStandalone({ schemas: [SCHEMAS.southbound] });
  const expected = await southboundAfter(realNb.remote, realSb.remote);
  expect(expected["Logical_Flow"]?.length).toBeGreaterThan(100);
  expect(await southboundAfter(nb.remote, sb.remote)).toEqual(expected);
});
