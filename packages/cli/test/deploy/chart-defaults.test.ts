/** What the chart installs without settings, and what an upgrade keeps. A mock API server answers Helm's look-ups. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { fetchPrograms, isFetched } from "@ovnha/testkit/kubernetes/programs";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { DEPLOY, objectsOf } from "./files.ts";

type Objects = ReturnType<typeof objectsOf>;

const HAS_HELM = process.platform === "linux" && isFetched();
const KINDS: Readonly<Record<string, readonly string[]>> = {
  v1: ["ConfigMap", "PersistentVolumeClaim", "Secret", "Service", "ServiceAccount"],
  "apps/v1": ["Deployment"],
  "batch/v1": ["CronJob", "Job"],
  "rbac.authorization.k8s.io/v1": ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"],
  "admissionregistration.k8s.io/v1": ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"],
};
const GROUPS = Object.keys(KINDS)
  .filter((groupVersion) => groupVersion !== "v1")
  .map((groupVersion) => ({ name: groupVersion.split("/")[0], versions: [{ groupVersion, version: "v1" }] }));
const STANDARD = { may: ["heal"], mayCreateJobs: true, hasContinuousBackup: true, hasGuard: true };
const PROPOSING = { ...STANDARD, may: [], mayCreateJobs: false, hasGuard: false };

/** Returns the API server's answer to a GET, or undefined if there is no such object. */
function answerTo(path: string, live: Objects): object | undefined {
  if (path === "/version") return { major: "1", minor: "34", gitVersion: "v1.34.0" };
  if (path === "/api") return { versions: ["v1"] };
  if (path === "/apis") return { groups: GROUPS };
  const kinds = KINDS[path.replace(/^\/apis?\//, "")];
  if (kinds !== undefined)
    return { resources: kinds.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true })) };
  if (path.endsWith("/deployments")) return { apiVersion: "apps/v1", kind: "DeploymentList", items: [] };
  return live.find(({ kind, metadata }) => path.endsWith(`/${kind.toLowerCase()}s/${metadata.name}`));
}

/** Renders the chart against a cluster that has these objects. */
async function render(live: Objects, ...flags: readonly string[]): Promise<Objects> {
  await using server = createServer((request, response) => {
    const answer = answerTo(request.url?.split("?")[0] ?? "", live);
    response.writeHead(answer === undefined ? 404 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(answer));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return await template(
    ...["--dry-run=server", "--disable-openapi-validation", "--take-ownership"],
    `--kube-apiserver=http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ...flags,
  );
}

/** Without flags for a connection, this renders the chart as Argo CD does. */
async function template(...flags: readonly string[]): Promise<Objects> {
  const args = ["template", "ovnha", "chart", "--namespace=kube-system", "--set=image=ovnha,skipPreflight=true"];
  const home = temporaryFolder();
  onTestFinished(() => removeFolder(home));
  const options = { cwd: DEPLOY, env: { KUBECONFIG: "/dev/null", HOME: home } };
  const { stdout } = await promisify(execFile)(join(fetchPrograms(), "bin/helm"), [...args, ...flags], options);
  return objectsOf(stdout);
}

function gist(objects: Objects): typeof STANDARD {
  const named = (name: string): Objects[number] => objects.find(({ metadata }) => metadata.name === name);
  return {
    may: parse(Buffer.from(named("ovnha-settings").data.keeper, "base64").toString()).keeper.may,
    mayCreateJobs: named("ovnha-keeper") !== undefined,
    hasContinuousBackup: JSON.stringify(objects).includes("--follow"),
    hasGuard: named("ovnha-disk-guard") !== undefined,
  };
}

function central(variables: Readonly<Record<string, string>>): Objects {
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const spec = { template: { spec: { containers: [{ name: "ovn-central", env }] } } };
  return [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "ovn-central" }, spec }];
}

describe.skipIf(!HAS_HELM)("with Helm", { timeout: 60_000 }, () => {
  test.each([
    ["{}", STANDARD],
    ['{"keeper":{"may":[]}}', PROPOSING],
    ['{"keeper":{"may":["restore"]}}', { ...STANDARD, may: ["restore"] }],
    ['{"keeper":{"may":[]},"diskGuard":{"enabled":true}}', { ...PROPOSING, hasGuard: true }],
    ['{"diskGuard":{"enabled":false}}', { ...STANDARD, hasGuard: false }],
    ['{"backups":{"continuous":false}}', { ...STANDARD, hasContinuousBackup: false, hasGuard: false }],
  ])("an installation with %s, and its upgrade", async (values, expected) => {
    const installed = await render(central({ NODE_IPS: "10.0.0.1" }), `--set-json=${values}`);
    expect(gist(installed)).toEqual(expected);
    expect(gist(await render(installed, "--is-upgrade", `--set-json=${values}`))).toEqual(expected);
  });

  test("an upgrade of a release without heal grants nothing", async () => {
    const installed = await render(central({ NODE_IPS: "10.0.0.1" }), "--set-json=keeper.may=[]");
    expect(gist(await render(installed, "--is-upgrade"))).toEqual(PROPOSING);
    expect(gist(await render(installed, "--is-upgrade", "--set=keeper.may={restore}")).hasGuard).toBe(false);
    expect(gist(await render(installed, "--is-upgrade", "--set=keeper.may={heal}"))).toEqual(STANDARD);
  });

  test("without a connection, the defaults need a choice", async () => {
    await expect(template()).rejects.toThrow(/keeper\.may to \[heal\].* or to \[\]/);
  });

  test.each([
    ["keeper.may={heal}", STANDARD],
    ["keeper.may={restore}", { ...STANDARD, may: ["restore"], hasGuard: false }],
    ["diskGuard.enabled=true", { ...PROPOSING, hasGuard: true }],
    ["backups.continuous=false", { ...PROPOSING, hasContinuousBackup: false }],
  ])("without a connection, %s grants nothing else", async (value, expected) => {
    expect(gist(await template(`--set=${value}`))).toEqual(expected);
  });

  test.each([{ NODE_IPS: "10.0.0.1", DYNAMIC_PEERS: "true" }, {}])("ovn-central with %j gets no guard", async (env) => {
    expect(gist(await render(central(env))).hasGuard).toBe(false);
  });
});
