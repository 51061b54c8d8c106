/** `ovnha recover` with the commands of the profile kube-ovn, over real ssh, on real servers. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DATABASE_KEYS } from "@ovnha/cluster/internal/core";
import { realOvs, runCommand, SCHEMAS, waitFor } from "@ovnha/testkit";
import { type KubeOvn, NODES, startKubeOvn } from "@ovnha/testkit/kube-ovn";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { run } from "../support/terminal.ts";

describe.skipIf(realOvs() === "skip")("Kube-OVN", { timeout: 600_000 }, () => {
  let kube: KubeOvn;
  let rows: string[];

  const ctl = (node: string, key: "nb" | "sb", ...args: string[]): Promise<string> =>
    runCommand(`ovn-${key}ctl`, [`--db=${kube.remote(node, key)}`, "--no-leader-only", ...args], 120_000);
  const rowsOn = (node: string): Promise<string[]> =>
    Promise.all([ctl(node, "nb", "ls-list"), ctl(node, "sb", "--columns=_uuid,name", "list", "Chassis")]);

  async function ovnha(wanted: number, ...args: string[]): Promise<string> {
    const { code, out, err } = await run(...args, "--yes", "--site", kube.path);
    expect(code, `${out}${err}`).toBe(wanted);
    return out;
  }

  async function expectWhole(out: string, nodes = NODES): Promise<void> {
    expect(out).toContain("ovn-northd: working");
    expect(out).toContain(`pods app=kube-ovn-controller: ${nodes.length} ready`);
    expect(out).toContain("network: a pod can reach");
    expect(readFileSync(kube.cniFile, "utf8")).toContain("kube-ovn");
    for (const node of nodes) expect(await rowsOn(node)).toEqual(rows);
  }

  beforeEach(async ({ skip }) => {
    kube = (await startKubeOvn()) ?? skip("sshd is not installed");
    await ctl("master1", "sb", "chassis-add", "worker", "geneve", "192.0.2.1");
    await ctl("master1", "nb", "--wait=sb", "ls-add", "join");
    rows = await rowsOn("master1");
    for (const node of NODES)
      await waitFor(async () => `${await rowsOn(node)}` === `${rows}`, { what: `rows on ${node}` });
  }, 300_000);
  afterEach(() => kube?.[Symbol.asyncDispose]());

  test("the founding story: two masters come back with empty disks, and make a cluster of their own", async () => {
    await kube.crash(...NODES);
    kube.wipe("master1");
    kube.wipe("master2");
    await kube.boot(...NODES);
    await expectWhole(await ovnha(0, "recover"));
    // The new log begins above every index that a client has seen, so no agent is restarted.
    expect(kube.changes().join()).not.toContain("rollout");
  });

  test("a rebuild warns about ACLs if Neutron shares the databases", async () => {
    await ctl("master1", "nb", "--wait=sb", "set", "Logical_Switch", "join", 'external_ids:"neutron:network_name"=a');
    await kube.crash(...NODES);
    kube.wipe("master2");
    kube.wipe("master3");
    await kube.boot(...NODES);
    expect(await ovnha(0, "recover")).toContain("can delete Neutron's ACLs");
  });

  test("one wiped member joins again, and the other pods keep running", async () => {
    await kube.crash("master1");
    kube.wipe("master1");
    await expectWhole(await ovnha(0, "recover"));
    expect(kube.changes().slice(1).join()).not.toMatch(/master[23]|scale|rollout/);
  });

  test("a power cut leaves torn records, and containers that wait for their next start", async () => {
    await kube.crash(...NODES);
    for (const key of DATABASE_KEYS)
      appendFileSync(kube.file("master2", key), `OVSDB CLUSTER 90 ${"0".repeat(40)}\n{"te`);
    await expectWhole(await ovnha(0, "recover"));
    expect(kube.changes().slice(1).join()).not.toMatch(/scale|rollout/);
  });

  test.each([
    ["sb", "nb"],
    ["nb", "sb"],
  ] as const)("only %s is lost, and %s keeps its cluster", async (lost, kept) => {
    const cid = (): Promise<string> => runCommand("ovsdb-tool", ["db-cid", kube.file("master1", kept)]);
    const before = await cid();
    await kube.crash("master2", "master3");
    for (const node of ["master2", "master3"]) kube.wipe(node, lost);
    await kube.boot("master2", "master3");
    await expectWhole(await ovnha(0, "recover"));
    expect(await cid()).toBe(before);
  });

  test("a rebuild that fails after the stop starts the other database again", async () => {
    await kube.crash("master2", "master3");
    for (const node of ["master2", "master3"]) kube.wipe(node, "sb");
    await kube.boot("master2", "master3");
    // While the pods are away, a file appears that the plan does not know.
    const [stranger, kubectl] = [join(kube.folder, "stranger.db"), join(kube.folder, "bin", "kubectl")];
    await runCommand("ovsdb-tool", ["create-cluster", stranger, SCHEMAS.southbound, "unix:stranger"]);
    const appear = `[ "$1" != wait ] || mv '${stranger}' '${kube.file("master3", "sb")}'`;
    writeFileSync(
      kubectl,
      readFileSync(kubectl, "utf8").replace("\n", () => `\n${appear}\n`),
    );
    const out = await ovnha(3, "recover");
    expect(out).toMatch(/Stopped at "Move the old database files.*master3 has changed.*belongs to cluster/s);
    expect(out).toContain("are running again");
    await waitFor(() => ctl("master1", "nb", "ls-add", "later").then(() => true), { what: "a write to Northbound" });
  });

  test("mixed: one database is lost, and the first member has no file of the other", async () => {
    await kube.crash(...NODES);
    kube.wipe("master1");
    kube.wipe("master2", "sb");
    await expectWhole(await ovnha(0, "recover"));
  });

  test("a node that cannot be reached is left out only if the operator names it", async () => {
    await kube.lose("master1");
    await kube.crash("master2");
    kube.wipe("master2");
    const before = kube.changes();
    expect(await ovnha(1, "recover")).toContain("--stopped master1");
    expect(kube.changes()).toEqual(before);
    const out = await ovnha(1, "recover", "--stopped", "master1");
    await expectWhole(out, ["master2", "master3"]);
    expect(out.trim().split("\n").at(-1)).toBe(`  ovnha recover --site ${kube.path}`);
  });

  test("no pod is left, and one member lacks one file", async () => {
    await kube.kubectl("scale", "deployment", "ovn-central", "--replicas=0");
    kube.wipe("master1", "sb");
    await expectWhole(await ovnha(0, "recover"));
  });

  test("replace gives a pod new files of both databases", async () => {
    await kube.crash("master3");
    await ovnha(0, "replace", "master3", "--work", `${kube.folder}/work`);
    expect(await rowsOn("master3")).toEqual(rows);
  });
});
