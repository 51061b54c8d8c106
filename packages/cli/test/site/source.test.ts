/** The services' source of members follows NODE_IPS. A script stands in for kubectl. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findKubeOvn, readSite, type Site } from "@ovnha/cluster";
import { SiteSource } from "@ovnha/cluster/internal";
import { stateFolder } from "@ovnha/operations";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { beforeEach, expect, test, vi } from "vitest";
import { crashedPod, NODES, workloadsOf } from "../support/kube-ovn-objects.ts";
import { runWith } from "../support/terminal.ts";

const KUBECTL = `#!/bin/sh
cd "$(dirname "$0")" && echo "$*" >>calls
case "$*" in
*"get nodes"*) cat nodes ;;
*"get deployment/"*) cat workloads ;;
*"get pods"*) cat pods ;;
*) exit 1 ;;
esac
`;
const SETTINGS = 'backups: /var/backups/ovn\ntls: { ca: /ca }\nkeeper: {"may":["start"]}\n';

let folder: string;
let skippedMs: number;
const inside = (name: string): string => join(folder, name);
const namesOf = ({ members }: Site): string => members.map(({ name }) => name).join();

/** Changes the cluster, a minute later. Only the masters 1 to 4 have a Node without a pod. */
function install(masters: readonly number[], withPods: readonly number[] = masters): void {
  const workloads = workloadsOf({ addresses: masters.map((number) => `10.0.0.${number}`).join() });
  for (const [name, items] of Object.entries({ workloads, pods: withPods.map(crashedPod), nodes: NODES }))
    writeFileSync(inside(name), JSON.stringify({ items }));
  writeFileSync(inside("calls"), "");
  skippedMs += 60_000;
}

async function discover(): Promise<Site> {
  return (await findKubeOvn({ namespace: "kube-system", context: "lab" }))?.site ?? expect.unreachable();
}

async function generate(): Promise<Site> {
  const found = await findKubeOvn({ namespace: "kube-system" }, { environment: {} });
  writeFileSync(inside("site.yaml"), found?.text + SETTINGS, { mode: 0o600 });
  return readSite(inside("site.yaml"));
}

beforeEach(() => {
  folder = temporaryFolder();
  writeFileSync(inside("kubectl"), KUBECTL, { mode: 0o700 });
  const path = usePath(`${folder}:${process.env["PATH"]}`);
  const now = performance.now.bind(performance);
  skippedMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  install([1, 2, 3]);
  return () => {
    clock.mockRestore();
    path[Symbol.dispose]();
    removeFolder(folder);
  };
});

test("one discovery serves the whole pod, and replacing all members keeps the settings and the state", async () => {
  const first = await generate();
  const [keeper, exporter] = [new SiteSource(first, { updatesFile: true }), new SiteSource(first)];
  expect(await keeper.read()).toBe(first);
  install([4, 5, 6]);
  for (const source of [keeper, exporter, keeper]) {
    const site = await source.read();
    expect(namesOf(site)).toBe("master4,master5,master6");
    expect(site).toMatchObject({ backups: first.backups, keeper: first.keeper, tls: first.tls });
    expect(stateFolder(site)).toBe(stateFolder(first));
  }
  expect(readFileSync(inside("calls"), "utf8").trim().split("\n")).toHaveLength(2);
});

test("a member without a Node stays a member, and gets its name when the Node appears", async () => {
  install([1, 2, 5], [1]);
  const source = new SiteSource(await generate(), { updatesFile: true });
  expect(namesOf(await source.read())).toBe("master1,master2,10.0.0.5");
  install([1, 2, 5]);
  expect(namesOf(await source.read())).toBe("master1,master2,master5");
  install([1, 2, 5], [1, 2]);
  expect(namesOf(await source.read())).toBe("master1,master2,10.0.0.5");
});

test.each(["workloads", "pods", "nodes", "site.yaml"])("without %s, it keeps the list and says so", async (name) => {
  const first = await generate();
  const onProblem = vi.fn();
  const source = new SiteSource(first, { updatesFile: true, onProblem });
  for (const _round of [1, 2]) {
    install([2, 3, 4], [2]);
    rmSync(inside(name), { force: true });
    expect(await source.read()).toBe(first);
  }
  expect(onProblem.mock.calls).toMatchObject([[{ source: name === "site.yaml" ? "file" : "kubernetes" }]]);
  install([2, 3, 4]);
  writeFileSync(inside("site.yaml"), first.text ?? "", { mode: 0o600 });
  expect([namesOf(await source.read()), source.problem]).toEqual(["master2,master3,master4", undefined]);
});

test("a site without a file follows Kubernetes too", async () => {
  const first = await discover();
  const source = new SiteSource(first);
  install([1, 2, 3]);
  expect(await source.read()).toBe(first);
  install([4, 5, 6]);
  expect(await source.read()).toEqual(await discover());
});

test("the gate updates only the chart's generated file", async () => {
  const { path = "" } = await generate();
  install([4, 5, 6]);
  await runWith({ environment: {} }, "gate", "unknown", "--site", path);
  expect(namesOf(await readSite(path))).toBe("master1,master2,master3");
  const { err } = await runWith({ environment: { OVNHA_GENERATED_SITE: path } }, "gate", "unknown", "--site", path);
  expect(err).toContain("master6");
});
