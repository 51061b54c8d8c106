/** What the chart of an earlier version installed works with today's image, and its values work with today's chart. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DEPLOY, objectsOf } from "../../packages/cli/test/deploy/files.ts";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import { parseChartDeployment } from "../../packages/cluster/src/reach/kubernetes/chart-volumes.ts";
import { dialerOf } from "../../packages/cluster/src/reach/edge/dialer.ts";
import { judgeDiskGuard, parseGuardedPods } from "../../packages/cluster/src/reach/kubernetes/guard-proof.ts";
import { expectsContinuousBackup } from "../../packages/operations/src/examine/edge/backups.ts";
import { fetchPrograms, isFetched } from "../../packages/testkit/src/kubernetes/programs.ts";
import { FIXTURES } from "./baseline.ts";
import { commandsOf } from "./command-lines.ts";
import { emptyFolder } from "./folders.ts";

type Container = {
  readonly args?: string[];
  readonly env?: { readonly name: string; readonly value?: string }[];
  readonly readinessProbe?: { readonly exec: { readonly command: string[] } };
};

const HAS_HELM = process.platform === "linux" && isFetched();
const CHARTS = [
  {
    release: "974982f",
    commands: ["init", "gate", "keep", "metrics", "take", "take", "rotate", "take", "rotate"],
    settings: {},
  },
  ...["0abdb71", "3bcfa19"].map((release) => ({
    release,
    commands: ["init", "take", "gate", "keep", "metrics", "take", "take", "rotate", "take", "rotate"],
    settings: { offsite: "s3://ovn/site", retention: { days: 30, sizeGiB: 2 } },
  })),
  {
    release: "87d4015",
    commands: ["init", "take", "gate", "keep", "metrics", "take", "take", "rotate"],
    settings: { offsite: "s3://ovn/site", retention: { days: 30, sizeGiB: 2 } },
  },
];

function deploymentIn(objects: ReturnType<typeof objectsOf>) {
  return objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "ovnha");
}

describe.each(CHARTS)("the chart of $release", ({ release, commands, settings }) => {
  const stored = join(FIXTURES, release, "stored/chart");
  const installed = objectsOf(readFileSync(join(stored, "manifests.yaml"), "utf8"));
  const site = parseSite(readFileSync(join(stored, "site.yaml"), "utf8"), "site.yaml");
  const containers: Container[] = installed.flatMap(({ spec }) => {
    const pod = (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
    return [...(pod?.initContainers ?? []), ...(pod?.containers ?? [])];
  });

  test("every command line is accepted", async () => {
    const lines = containers.map(({ args, readinessProbe }) => args ?? readinessProbe?.exec.command.slice(1));
    const discovery = /ovnha (init .*?) >found/.exec(JSON.stringify(containers))?.[1]?.split(" ");
    const firstBackup = /! ovnha (backup .*?); then/.exec(JSON.stringify(containers))?.[1]?.split(" ");
    const reached = await commandsOf([discovery, firstBackup, ...lines].filter((line) => line !== undefined));
    expect(reached).toEqual(commands);
  });

  test("the generated site file and the Deployment are understood", () => {
    expect(site).toMatchObject({ members: { length: 3 }, backups: "/var/backups/ovn", keeper: { may: { length: 7 } } });
    expect(site).toMatchObject(settings);
    const deployment = deploymentIn(installed);
    const created = { ...deployment, metadata: { ...deployment.metadata, uid: "from-the-api-server" } };
    expect(parseChartDeployment(created)).toMatchObject({ hasContinuousBackup: true });
  });

  test("the environment variables keep their effects", async () => {
    const effects = async (): Promise<object> => ({
      mayTunnel: dialerOf(site) !== undefined,
      expectsContinuous: await expectsContinuousBackup({ ...site, backups: emptyFolder() }, undefined),
    });
    expect(await effects()).toEqual({ mayTunnel: true, expectsContinuous: false });
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const { name, value } of containers.flatMap(({ env = [] }) => env)) vi.stubEnv(name, value);
    expect(await effects()).toEqual({ mayTunnel: false, expectsContinuous: true });
  });

  test.skipIf(!HAS_HELM)("an upgrade with --reuse-values keeps every object and volume", () => {
    const chart = emptyFolder();
    cpSync(join(DEPLOY, "chart"), chart, { recursive: true });
    // With that flag, Helm ignores the new chart's defaults.
    copyFileSync(join(stored, "values.yaml"), join(chart, "values.yaml"));
    const args = ["template", "ovnha", chart, "--namespace=kube-system", "--is-upgrade"];
    const upgraded = objectsOf(execFileSync(join(fetchPrograms(), "bin/helm"), args, { encoding: "utf8" }));
    const namesOf = (objects: typeof installed): string[] =>
      objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    // The first backup runs only during an installation.
    expect(namesOf(upgraded)).toEqual(expect.arrayContaining(namesOf(installed.filter(({ kind }) => kind !== "Job"))));
    const [before, after] = [installed, upgraded].map((objects) => deploymentIn(objects).spec);
    expect(after.selector).toEqual(before.selector);
    expect(after.template.spec.volumes).toEqual(expect.arrayContaining(before.template.spec.volumes));
  });
});

test("the command lines in the Jobs' scripts of 87d4015 are accepted", async () => {
  const installed = objectsOf(readFileSync(join(FIXTURES, "87d4015/stored/chart/manifests.yaml"), "utf8"));
  const lines = installed
    .filter(({ kind }) => kind === "Job")
    .flatMap(({ spec }): string[] => spec.template.spec.containers[0].command)
    .flatMap((script) => script.match(/(?<=ovnha )(?:backup|gate|restart) [^;|\n]+/g) ?? [])
    .map((line) => line.replace('"$namespace"', "kube-system").replace('"$1"', "daily=7").trim().split(" "));
  expect(await commandsOf(lines)).toEqual(["take", "rotate", "gate", "restart", "gate"]);
});

describe("the disk guard of 87d4015", () => {
  const stored = (name: string) => objectsOf(readFileSync(join(FIXTURES, "87d4015/stored/chart", name), "utf8"));
  const [record] = stored("guard-record.yaml");
  const [patch] = stored("guard-patch.yaml");
  const installed = stored("manifests.yaml");

  test("is reported as working once its pods have restarted with today's script", () => {
    const metadata = { name: "ovn-central-0", labels: { app: "ovn-central" } };
    const own = { image: "kube-ovn:v1.17.6", command: ["bash", "/kube-ovn/start-db.sh"] };
    const containers = [{ ...own, ...patch.spec.template.spec.containers[0] }];
    const pods = parseGuardedPods([{ metadata, spec: { containers }, status: { phase: "Running" } }]);
    const configMaps = [...installed.filter(({ kind }) => kind === "ConfigMap"), record];
    const kindWith = (hasProof: boolean) =>
      judgeDiskGuard(configMaps, pods, new Map([[metadata.name, hasProof]]))?.kind;
    expect([kindWith(false), kindWith(true)]).toEqual(["unguarded", "proven"]);
  });

  test("needs no new patch", () => {
    expect(objectsOf(readFileSync(join(DEPLOY, "chart/disk-guard.patch.yaml"), "utf8"))).toEqual([patch]);
  });

  test("has a record with which today's script blocks a wiped master", async () => {
    const [volume, databases] = [emptyFolder(), emptyFolder()];
    for (const [name, text] of Object.entries<string>(record.data)) writeFileSync(join(volume, name), text);
    copyFileSync(join(DEPLOY, "chart/disk-guard.sh"), join(volume, "disk-guard.sh"));
    writeFileSync(join(volume, "start-db.sh"), "echo started");
    const master = { NODE_IPS: "127.0.0.1", POD_IP: "127.0.0.1", OVN_DBDIR: databases, OVN_RUNDIR: databases };
    const child = spawn("bash", [join(volume, "start-db.sh")], {
      env: { PATH: process.env["PATH"], BASH_ENV: join(volume, "disk-guard.sh"), ...master },
      stdio: ["ignore", "pipe", "ignore"],
    });
    onTestFinished(() => void child.kill());
    expect(String(await once(child.stdout, "data"))).toContain("BLOCKED");
  });
});
