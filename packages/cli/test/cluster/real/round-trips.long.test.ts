/** How many commands reach each host and pod. The stand-ins for ssh and kubectl count them, and run them on this machine. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe, readSite } from "@ovnha/cluster";
import { accessesOf, endedByConversion } from "@ovnha/cluster/internal";
import { diskOf } from "@ovnha/cluster/internal/core";
import { ovsdbTransact } from "@ovnha/testkit";
import { clientPath, usePath } from "@ovnha/testkit/client-path";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeSite } from "../../support/site-file.ts";
import { parsed, run } from "../../support/terminal.ts";

const NODES = ["node0", "node1", "node2"];
const RUN = `echo "$place" >>"\${0%/*}/calls"; shift`;
const SSH = `while [ "$1" != -- ]; do shift; done; shift; place=$1; ${RUN}; exec sh -c "$1"`;
const PODS = { items: NODES.map((name) => ({ metadata: { name }, spec: { nodeName: name } })) };
const KUBECTL = `case "$*" in *"get pods"*) place=list; ${RUN}; echo '${JSON.stringify(PODS)}'; exit ;; esac
while [ "$1" != -- ]; do case $1 in node*) place=$1 ;; esac; shift; done; ${RUN}; exec "$@"`;

describe.skipIf(process.platform !== "linux")("a round of observation", () => {
  let both: OvnClusters;
  let path: Disposable;
  let hosts: string;
  let pods: string;

  beforeAll(async () => {
    both = await startOvnClusters({ asProcesses: true });
    const folder = both.nb.dir;
    for (const [name, script] of Object.entries({ ssh: SSH, kubectl: KUBECTL }))
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
    path = usePath(`${folder}:${clientPath()}`);
    const site = JSON.parse(readFileSync(writeSite(both), "utf8")) as { members: { name: string }[] };
    const write = (file: string, way: (name: string) => object): string => {
      const members = site.members.map((member) => ({ ...member, ...way(member.name) }));
      writeFileSync(join(folder, file), JSON.stringify({ ...site, members }), { mode: 0o600 });
      return join(folder, file);
    };
    hosts = write("hosts.json", (ssh) => ({ ssh }));
    pods = write("pods.json", () => ({ pod: { selector: "app=central" } }));
  });
  afterAll(async () => {
    path?.[Symbol.dispose]();
    await both?.[Symbol.asyncDispose]();
  });

  /** Returns the commands of some work, by the places that they went to. */
  async function commandsOf(work: () => Promise<unknown>): Promise<string[]> {
    const calls = join(both.nb.dir, "calls");
    writeFileSync(calls, "");
    await work();
    return readFileSync(calls, "utf8").split("\n").slice(0, -1).sort();
  }
  const times = (rounds: number): string[] => NODES.flatMap((name) => Array<string>(rounds).fill(name));
  const extras = ["storage", "memory", "version", "log", "disk"] as const;

  it("is one command for each host, with all questions and the content of the files", async () => {
    const site = await readSite(hosts);
    const lastIndex = async (): Promise<number> => {
      const members = (await observe(site, { extras })).databases.flatMap((database) => database.members);
      for (const member of members)
        expect(member).toMatchObject({
          ...{ status: { ok: true }, memory: { ok: true }, storage: { ok: true } },
          disk: { value: { file: { format: "clustered", address: expect.any(String) } } },
        });
      return Math.max(...members.slice(0, 3).map((member) => diskOf(member)?.file?.lastIndex ?? 0));
    };
    let before = 0;
    expect(await commandsOf(async () => (before = await lastIndex()))).toEqual(times(1));
    await ovsdbTransact(both.nb.member(0).remote, "OVN_Northbound", [
      { op: "insert", table: "Logical_Switch", row: {} },
    ]);
    expect(await commandsOf(async () => expect(await lastIndex()).toBeGreaterThan(before))).toEqual(times(1));
  });

  it("is shared by callers that observe one database each", async () => {
    const sites = { nb: await readSite(hosts), sb: await readSite(hosts) };
    const each = () =>
      Promise.all(Object.entries(sites).map(([key, site]) => observe(site, { databases: [key], extras })));
    expect(await commandsOf(each)).toEqual(times(1));
  });

  it("is one command for each pod, after one list of the pods, and the next rounds use that command again", async () => {
    const site = await readSite(pods);
    // The stand-in can answer a list before the next member asks, so here the members ask at the same moment.
    const enter = () => Promise.all(accessesOf(site).map(({ runner }) => runner?.run("true", [])));
    expect(await commandsOf(enter)).toEqual(["list", ...times(1)]);
    const commands = await commandsOf(() => observe(site, { extras }));
    expect(commands.filter((place) => place !== "list")).toEqual(times(1));
    const each = () => Promise.all(["nb", "sb"].map((key) => observe(site, { databases: [key], extras })));
    expect(await commandsOf(each)).toEqual([]);
  });

  it.each([
    [1, "status", []],
    // The last one asks what is protected.
    [4, "doctor", []],
    [3, "gate", ["--settle", "2s", "--no-reboot"]],
  ])("happens %i times in %s, and no needless command is sent", async (rounds, command, flags) => {
    const work = async (): Promise<void> => {
      const { code, out } = await run(command, "--site", hosts, "--json", ...flags);
      expect(code, JSON.stringify(parsed(out))).toBe(0);
    };
    // Beside servers that a conversion would end, the gate also asks each host what is installed there.
    const { databases } = await observe(await readSite(hosts), { extras: ["version"] });
    const asksMore = command === "gate" && databases.some(({ members }) => endedByConversion(members).length > 0);
    // While it pauses between two samples, doctor reads the end of the longest log of each database. Only the first sample shows
    // which host has that log, and fetching it from every host would cost up to 8 MiB each.
    const logReads = command === "doctor" ? NODES.flatMap((nb) => NODES.map((sb) => [nb, sb])) : [[]];
    const expected = logReads.map((reads) => [...times(rounds + Number(asksMore)), ...reads].sort());
    expect(expected).toContainEqual(await commandsOf(work));
  });
});
