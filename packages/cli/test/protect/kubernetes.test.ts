/** The protection check and the keeper's Events, with a script in place of kubectl. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Observation } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { checkProtection } from "@ovnha/operations";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { KeeperLog } from "../../src/keep/log.ts";
import { fakeTerminal } from "../support/terminal.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const KUBECTL = `#!/bin/sh
cd '${folder}'
case "$*" in
*" exec "*"for name in keeper"*) [ -s service-files ] && cat service-files ;;
*" exec "*) echo 'error dialing backend' >&2; exit 1 ;;
*status.allowed*) cat >/dev/null; [ ! -s denied ] || echo false ;;
*" create "*) cat >>created; echo >>created; [ ! -s denied ] ;;
*) [ ! -s denied ] || { echo Forbidden >&2; exit 1; }
  for kind in cronjob deployment nodes pods; do case "$*" in *" get $kind"*) cat $kind ;; esac; done ;;
esac
`;
const site = parseSite("profile: kube-ovn\nmembers: [{ name: master1, address: 127.0.0.1, sb: false }]\n", "site.yaml");
const observation = { databases: [{ database: "OVN_Northbound", members: [] }] } as unknown as Observation;
const put = (kind: string, ...items: object[]): void => writeFileSync(join(folder, kind), JSON.stringify({ items }));
const node = (status: string): object => ({
  metadata: { name: "w1" },
  status: { conditions: [{ type: "Ready", status }] },
});
const podOf = (app: string, container: string): object => ({
  metadata: { name: `${app}-x`, labels: { app } },
  spec: { nodeName: "w1" },
  status: { phase: "Running", containerStatuses: [{ name: container, state: { running: {} } }] },
});
const budget = (minAvailable: number): object => ({ kind: "PodDisruptionBudget", spec: { minAvailable } });
const deny = (): void => writeFileSync(join(folder, "denied"), "yes");

describe("on Kubernetes", { timeout: 60_000 }, () => {
  beforeEach(() => {
    writeFileSync(join(folder, "kubectl"), KUBECTL, { mode: 0o700 });
    for (const name of ["denied", "created", "service-files"]) writeFileSync(join(folder, name), "");
    const pinned = { nodeSelectorTerms: [{ matchFields: [{ values: ["w1"] }] }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: pinned } };
    put("deployment", {
      metadata: { uid: "u1" },
      spec: { template: { spec: { affinity, volumes: [{ name: "backups" }] } } },
    });
    put("pods", podOf("ovnha", "keeper"), podOf("ovnha-gate", "gate"));
    put("nodes", node("True"));
    put("cronjob", { kind: "CronJob", spec: {} });
    const path = usePath(`${folder}:${process.env["PATH"]}`);
    return () => path[Symbol.dispose]();
  });

  test.each<[string, string, string, () => unknown]>([
    ["keeper", "unknown", "Cannot read", () => {}],
    ["keeper", "failing", "w1 was deleted", () => put("nodes")],
    ["keeper", "failing", "hostPath.node", () => [put("nodes"), put("pods")]],
    ["keeper", "failing", "not ready", () => put("nodes", node("Unknown"))],
    ["keeper", "failing", "no pod", () => put("pods")],
    ["keeper", "not-found", "Forbidden", deny],
    ["keeper", "not-set-up", "", () => put("deployment")],
    ["backups", "failing", "suspended", () => put("cronjob", { kind: "CronJob", spec: { suspend: true } })],
    ["gate", "failing", "blocks all drains", () => put("cronjob", budget(1))],
    ["gate", "failing", "gate.members=1", () => put("cronjob", budget(3))],
  ])("%s is %s: %s", async (name, state, text, change) => {
    change();
    const { parts } = await checkProtection(site, { observation, quick: true });
    expect(parts).toContainEqual({ name, state, text: expect.stringContaining(text) });
  });

  test("a failed delivery in the pod's saved state is a warning", async () => {
    const failedDeliveries = [{ receiver: "webhook", sinceMs: 0, text: "cannot send" }];
    const decision = { atMs: 0, state: "idle", text: "", actionsToday: 0, actionsPerDay: 6, failedDeliveries };
    const siteText = `${site.text}keeper: { webhook: "https://hooks.invalid/secret" }`;
    writeFileSync(
      join(folder, "service-files"),
      [siteText, JSON.stringify(decision), "", "", "", "/", "", "1"].join("\0"),
    );
    const { warnings } = await checkProtection(site, { observation, quick: true });
    expect(warnings).toContainEqual({ code: "alerts-undelivered", text: expect.stringMatching(/w1.*cannot send/) });
  });

  async function report(
    environment: Record<string, string>,
    first?: (log: KeeperLog) => void,
  ): Promise<{ created: unknown[]; printed: string }> {
    const terminal = fakeTerminal({ environment });
    const log = new KeeperLog({}, terminal);
    first?.(log);
    log.event({ event: "done", text: "start master1" }, site);
    log.protection({ event: "protection-lost", text: "see https://hooks.invalid/secret" });
    await log.flush(site);
    await log.flush(site);
    const lines = readFileSync(join(folder, "created"), "utf8").split("\n").slice(0, -1);
    return { created: lines.map((line) => JSON.parse(line)), printed: terminal.text() };
  }

  test("only a keeper in a pod creates Events", async () => {
    expect((await report({})).created).toEqual([]);
    expect((await report({ KUBERNETES_SERVICE_HOST: "mock" })).created).toMatchObject([
      { type: "Normal", reason: "Done", involvedObject: { uid: "u1" } },
      { type: "Warning", reason: "ProtectionLost", message: "see (URL)" },
    ]);
  });

  test("a wipe, a containment and lost writes are Warnings that begin with the loss", async () => {
    const { created } = await report({ KUBERNETES_SERVICE_HOST: "mock" }, (log) => {
      log.wipe("OVN_Northbound", ["master1"]);
      log.event({ event: "done", text: "stop the cluster", action: "contain" }, site);
      log.event({ event: "done", text: "restore", action: "restore", losses: ["writes since noon"] }, site);
    });
    expect(created.slice(0, 5)).toMatchObject([
      { type: "Warning", reason: "MemberWiped", message: expect.stringMatching(/^Lost: .* on master1/) },
      { type: "Warning", reason: "ClusterStopped" },
      { type: "Normal", reason: "Done" },
      { type: "Warning", reason: "DataLost", message: "Lost: writes since noon" },
      { type: "Normal", reason: "Done", message: "restore" },
    ]);
  });

  test("without the permission, the keeper warns once and does not retry", async () => {
    deny();
    const { created, printed } = await report({ KUBERNETES_SERVICE_HOST: "mock" });
    expect(created).toMatchObject([{ reason: "Done" }, { reason: "ProtectionLost" }]);
    expect(printed.match(/Upgrade the chart/g)).toHaveLength(1);
  });
});
