/** Kube-OVN masters are replaced, with real servers behind the mock kubectl. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { Keeper } from "@ovnha/operations";
import { realOvs, runCommand, waitFor } from "@ovnha/testkit";
import { type KubeOvn, startKubeOvn } from "@ovnha/testkit/kube-ovn";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { workloadsOf } from "../../support/kube-ovn-objects.ts";
import { run } from "../../support/terminal.ts";

describe.skipIf(realOvs() === "skip")("replacing Kube-OVN masters", { timeout: 600_000 }, () => {
  let kube: KubeOvn;
  let original: { members: [{ address: string }] };

  beforeEach(async ({ skip }) => {
    kube = (await startKubeOvn()) ?? skip("sshd is not installed");
    original = JSON.parse(readFileSync(kube.path, "utf8"));
  }, 300_000);
  afterEach(() => kube?.[Symbol.asyncDispose]());

  const ip = (number: number): string => original.members[0].address.replace(/\d+$/, String(number));
  const serve = (name: string, items: readonly object[]): void =>
    writeFileSync(join(kube.folder, `${name}.json`), JSON.stringify({ items }));

  function nodeOf(number: number): object {
    const addresses = [{ type: "InternalIP", address: ip(number) }];
    return {
      metadata: { name: `master${number}` },
      status: { addresses, conditions: [{ type: "Ready", status: "True" }] },
    };
  }

  /** Changes `NODE_IPS`, and the members with it. They are reached only through their pods. */
  function setNodeIps(...numbers: number[]): void {
    serve("workloads", workloadsOf({ addresses: numbers.map(ip).join(), image: "kube-ovn:v1.17.0" }));
    const members = numbers.map((number) => ({
      ...JSON.parse(JSON.stringify(original.members[0]).replaceAll("master1", `master${number}`)),
      address: ip(number),
      ssh: undefined,
    }));
    writeFileSync(
      kube.path,
      JSON.stringify({ ...original, members, keeper: { may: ["remove-retired"], actionsPerDay: 1 } }),
    );
  }

  async function drain(number: number): Promise<void> {
    await kube.kubectl("label", "node", `master${number}`, "kube-ovn/role-");
    await kube.kubectl("delete", "pod", `--field-selector=spec.nodeName=master${number}`);
  }

  async function addMaster(number: number): Promise<void> {
    const name = `master${number}`;
    for (const part of ["ovn", "run", "log"]) mkdirSync(join(kube.folder, name, part), { recursive: true });
    writeFileSync(join(kube.folder, name, "address"), `${ip(number)}\n`);
    await kube.kubectl("label", "node", name, "kube-ovn/role=master");
    await runCommand("ovsdb-client", ["wait", kube.remote(name, "nb"), "OVN_Northbound", "connected"], 120_000);
    await runCommand("ovsdb-client", ["wait", kube.remote(name, "sb"), "OVN_Southbound", "connected"], 120_000);
  }

  /** Runs a new keeper, without saved state, until it has acted. */
  async function expectRemoval(number: number): Promise<void> {
    const site = parseSite(readFileSync(kube.path, "utf8"), kube.path);
    const keeper = new Keeper({ workFolder: join(kube.folder, "work") });
    const result = await waitFor(() => keeper.round(site), { what: "the removal", deadlineMs: 120_000 });
    expect(result).toMatchObject({ outcome: "done", text: expect.stringContaining(ip(number)) });
    await keeper.round(site);
  }

  async function ovnha(wanted: number, ...args: string[]): Promise<string> {
    const { code, out, err } = await run(...args, "--site", kube.path);
    expect(code, `${out}${err}`).toBe(wanted);
    return out;
  }

  test("before and after NODE_IPS changes, by the keeper and by kick", async () => {
    setNodeIps(1, 2, 3);
    serve("masters", [2, 3, 4].map(nodeOf));
    await drain(1);
    expect(await ovnha(1, "doctor")).toContain(`ovnha kick all ${ip(1)}`);
    await expectRemoval(1);
    expect(await ovnha(1, "doctor")).not.toMatch(/ovnha\s+(kick|recover|join|replace)/);
    setNodeIps(2, 3, 4);
    await addMaster(4);

    serve("masters", [3, 4, 5].map(nodeOf));
    setNodeIps(3, 4, 5);
    await addMaster(5);
    await kube.lose("master2");
    await expectRemoval(2);

    serve("masters", [4, 5, 6].map(nodeOf));
    serve("nodes", [nodeOf(3)]);
    setNodeIps(4, 5, 6);
    await addMaster(6);
    await drain(3);
    expect(await ovnha(1, "doctor")).toContain(`ovnha kick all ${ip(3)}`);
    await ovnha(0, "kick", "all", "master3", "--yes");
    const { verdict } = JSON.parse((await run("status", "--json", "--site", kube.path)).out);
    expect(verdict.databases).toMatchObject(Array(2).fill({ quorum: { configured: 3, live: 3 } }));
  });
});
