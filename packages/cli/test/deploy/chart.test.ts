/** The chart, as Helm renders it. With OVNHA_UPDATE=1, this writes the manifests, and the chart's schema of the site file's keys. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { fetchPrograms, isFetched } from "@ovnha/testkit/kubernetes/programs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { VERSION } from "../../src/version.ts";
import { checkSchema, DEPLOY, MANIFESTS, objectsOf, text } from "./files.ts";

const UPDATES = process.env["OVNHA_UPDATE"] === "1";
const HAS_HELM = process.platform === "linux" && isFetched();
const RULES = "../../cluster/alerts/ovn-cluster.rules.yaml";

/** The manifests bring their own site file, and need no more volumes than earlier releases did. */
const OF_MANIFESTS = [
  "siteConfigMap=ovnha",
  "state.claim=false",
  "backups.atInstall=false",
  "gate.enabled=true",
  "keeper.may={start,rejoin}",
];
const TITLES: Readonly<Record<string, string>> = {
  "drain-gate.yaml": "# kubectl apply --filename drain-gate.yaml: drains wait for the gate.\n",
  "keeper-rights.yaml":
    '# kubectl apply --filename keeper-rights.yaml: only for a keeper that may "start" or "rejoin".\n',
};

function render(values: readonly string[], ...options: readonly string[]): string {
  const set = [`image=registry.example/ovnha:${VERSION}`, "keeper.may={heal}", ...values].map(
    (value) => `--set=${value}`,
  );
  const args = ["template", "ovnha", "chart", "--namespace=kube-system", ...set, ...options];
  return execFileSync(join(fetchPrograms(), "bin/helm"), args, { cwd: DEPLOY, encoding: "utf8", stdio: "pipe" });
}

test("the chart has the version of the program, and the site file's schema for their common keys", () => {
  expect(parse(text("chart/Chart.yaml")).version).toBe(VERSION);
  const { keeper, retention, offsite: address } = JSON.parse(text("../../cluster/site.schema.json")).properties;
  const schema = JSON.parse(text("chart/values.schema.json"));
  const offsite = { type: "string", pattern: `^$|${address.pattern}` };
  const made = { ...schema, properties: { ...schema.properties, keeper, retention, offsite } };
  if (UPDATES) writeFileSync(join(DEPLOY, "chart/values.schema.json"), `${JSON.stringify(made, undefined, 2)}\n`);
  else expect(schema, "run this test with OVNHA_UPDATE=1").toEqual(made);
});

describe.skipIf(!HAS_HELM)("with Helm", { timeout: 60_000 }, () => {
  test("the manifests are generated from the chart", () => {
    const parts = render(OF_MANIFESTS)
      .split(/^---\n# Source: ovnha\/templates\//m)
      .slice(1);
    expect(new Set(parts.map((part) => part.split("\n", 1)[0]))).toEqual(new Set(MANIFESTS));
    for (const name of MANIFESTS) {
      const own = parts.flatMap((part) => (part.startsWith(`${name}\n`) ? `${part.slice(name.length).trim()}\n` : []));
      const made = `# Generated from ../chart.\n${TITLES[name] ?? ""}${own.join("---\n")}`;
      if (UPDATES) writeFileSync(join(DEPLOY, "kubernetes", name), made);
      expect(text(`kubernetes/${name}`), "run this test with OVNHA_UPDATE=1").toBe(made);
    }
  });

  test("with every option, the objects fit their schemas, and Prometheus gets the shipped rules", () => {
    const values = [
      ...["keeper.may={rebuild}", "gate.enabled=true", "prometheus.serviceMonitor=true", "prometheus.labels.release=a"],
      ...["imagePullSecrets[0].name=mine", "backups.storageClass=one", "state.storageClass=two"],
      ...["offsite=s3://ovn/site", "retention.days=7"],
    ];
    const objects = objectsOf(render(values, `--set-file=prometheus.rules=${RULES}`, "--namespace=ovn"));
    for (const each of objects) if (!each.apiVersion.startsWith("monitoring.")) checkSchema(each);
    const { metadata, spec } = objects.find(({ kind }) => kind === "PrometheusRule");
    const absent = spec.groups.pop();
    expect([metadata.labels, spec]).toEqual([{ release: "a" }, parse(text(RULES))]);
    expect(absent.rules).toMatchObject([{ expr: 'absent(up{job="ovnha", namespace="ovn"})' }]);
    expect(JSON.stringify(objects)).not.toContain("kube-system");
  });

  test("hostPath needs no claim, and placement, resources and environment reach every pod", () => {
    const values = [
      "hostPath.node=worker1",
      "gate.enabled=true",
      "nodeSelector.disk=ssd",
      "tolerations[0].key=mine",
      "resources.limits.memory=4Gi",
      "extraEnv[0].name=A,extraEnv[0].value=b",
    ];
    const objects = objectsOf(render(values));
    for (const each of objects) checkSchema(each);
    expect(JSON.stringify(objects)).not.toMatch(/persistentVolumeClaim/i);
    const pods = objects.flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? []);
    expect(pods).toHaveLength(5);
    for (const pod of pods) {
      expect(pod.nodeSelector).toEqual({ disk: "ssd" });
      expect(pod.tolerations).toContainEqual({ key: "mine" });
      expect(JSON.stringify(pod.affinity)).toContain("worker1");
      for (const { name, secret } of pod.volumes) if (name === "tls") expect(secret.defaultMode).toBe(0o440);
      for (const { name, env, resources } of [...(pod.initContainers ?? []), ...pod.containers]) {
        const requests = name === "first-backup" ? { cpu: "10m", memory: "16Mi" } : { cpu: "100m", memory: "256Mi" };
        expect(resources).toEqual({ requests, limits: { memory: "4Gi" } });
        if (name !== "set-owner") expect(env).toContainEqual({ name: "A", value: "b" });
      }
    }
  });

  test("the values of version 0.2.0 are enough, as helm upgrade --reuse-values requires", () => {
    const released = [
      "image",
      "imagePullSecrets",
      "keeper",
      "backups",
      "state",
      "gate",
      "exporter",
      "prometheus",
      "siteConfigMap",
    ];
    const added = Object.keys(parse(text("chart/values.yaml"))).filter((key) => !released.includes(key));
    added.push("backups.continuous", "backups.continuousKeepSize");
    const rendered = render(["gate.enabled=true", ...added.map((key) => `${key}=null`)]);
    expect(rendered).toBe(render(["gate.enabled=true", "backups.continuous=false"]));
    const claims = objectsOf(rendered).filter(({ kind }) => kind === "PersistentVolumeClaim");
    expect(claims.map(({ metadata }) => metadata.name)).toEqual(["ovn-backups", "ovnha-state"]);
  });

  test.each(["hostPath.node=worker1", "backups.existingClaim=mine"])(
    "with %s, the continuous backup is optional, and shares the keeper's volume",
    (storage) => {
      expect(render([storage, "backups.continuous=false"])).not.toMatch(/continuous/i);
      const objects = objectsOf(render([storage, "backups.continuousKeepSize=4G"]));
      const [keeper, exporter, backup] = objects.find(({ kind }) => kind === "Deployment").spec.template.spec
        .containers;
      expect(backup.args).toEqual(["backup", "take", "--follow", "--keep-size", "4G"]);
      for (const { volumeMounts } of [keeper, backup])
        expect(volumeMounts).toContainEqual({ name: "backups", mountPath: "/var/backups/ovn" });
      for (const { env } of [keeper, exporter])
        expect(env).toContainEqual({ name: "OVNHA_EXPECT_CONTINUOUS_BACKUP", value: "1" });
    },
  );

  test("only the containers that use the bucket get its keys, and they start without the Secret", () => {
    expect(render([])).not.toMatch(/offsite|AWS_|not-uploaded/);
    const objects = objectsOf(render(["offsite=s3://ovn/site", "retention.days=7"]));
    const pods = objects.flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? []);
    const containers = pods.flatMap((pod) => [...(pod.initContainers ?? []), ...pod.containers]);
    const withKeys = containers.filter((container) => JSON.stringify(container).includes("AWS_SECRET_ACCESS_KEY"));
    expect(new Set(withKeys.map(({ name }) => name))).toEqual(
      new Set(["keeper", "continuous-backup", "take", "rotate"]),
    );
    for (const source of withKeys.flatMap(({ env }) => env).flatMap(({ valueFrom }) => valueFrom ?? []))
      expect(source.secretKeyRef).toMatchObject({
        name: expect.stringMatching(/^ovnha-(offsite|alerts)$/),
        optional: true,
      });
    for (const { env } of containers.filter(({ name }) => name === "find-site"))
      expect(parse(env[0].value)).toEqual({ offsite: "s3://ovn/site", retention: { days: 7 } });
    for (const { env } of withKeys) {
      const names = env.map(({ name }: { name: string }) => name);
      expect(names).toEqual(expect.arrayContaining(["OVNHA_S3_ADDRESSING_STYLE", "OVNHA_S3_HTTPS_PROXY"]));
      // kubectl would use it too.
      expect(names).not.toContain("HTTPS_PROXY");
    }
    // With these two settings, a pod uses the node's routes and DNS.
    for (const { hostNetwork, dnsPolicy } of pods) expect([hostNetwork, dnsPolicy]).toEqual([true, undefined]);
    const { metadata } = objects.find(({ kind }) => kind === "Deployment");
    expect(metadata.annotations).toEqual({ "ovnha.io/offsite": "s3://ovn/site" });
  });

  test("the keeper's alerts get an optional proxy and CA, which kubectl ignores", () => {
    const { containers, volumes } = objectsOf(render([])).find(({ kind }) => kind === "Deployment").spec.template.spec;
    const { env, volumeMounts } = containers.find(({ name }: { name: string }) => name === "keeper");
    const secretKeyRef = { name: "ovnha-alerts", key: "HTTPS_PROXY", optional: true };
    expect(env).toContainEqual({ name: "OVNHA_ALERT_HTTPS_PROXY", valueFrom: { secretKeyRef } });
    expect(env).toContainEqual({ name: "OVNHA_ALERT_CA_BUNDLE", value: "/var/run/alerts/ca.crt" });
    expect(volumeMounts).toContainEqual({ name: "alerts", mountPath: "/var/run/alerts", readOnly: true });
    expect(volumes).toContainEqual({ name: "alerts", secret: expect.objectContaining({ optional: true }) });
  });

  test("a failing bucket does not make the nightly job take more backups", () => {
    const { spec } = objectsOf(render(["offsite=s3://ovn"])).find(({ kind }) => kind === "CronJob").spec.jobTemplate;
    const onExitCodes = { containerName: spec.template.spec.containers[0].name, operator: "In", values: [1] };
    expect(spec.podFailurePolicy.rules).toContainEqual({ action: "FailJob", onExitCodes });
  });

  test("a backup that is written but doubted is not repeated, and Helm prints the reason", () => {
    const objects = objectsOf(render(["offsite=s3://ovn", "diskGuard.enabled=false"]));
    const [first, nightly] = ["Job", "CronJob"].map((name) => objects.find(({ kind }) => kind === name));
    const onExitCodes = { containerName: "take", operator: "In", values: [1] };
    for (const { spec } of [first, nightly.spec.jobTemplate])
      expect(spec.podFailurePolicy.rules).toContainEqual({ action: "FailJob", onExitCodes });
    // Helm does not print the logs of init containers.
    expect(first.metadata.annotations["helm.sh/hook-output-log-policy"]).toBe("hook-failed");
    expect(first.spec.template.spec.containers).toMatchObject([{ name: "take" }]);
    checkSchema(first);
    checkSchema(objectsOf(render(["siteConfigMap=own"])).find(({ kind }) => kind === "Job"));
  });

  test("only the first backup fails because of its upload, an interconnection database or a volume in RAM", () => {
    const kindsWith = (word: string, ...values: readonly string[]): string[] =>
      objectsOf(render(values)).flatMap((each) => (JSON.stringify(each).includes(word) ? each.kind : []));
    expect(kindsWith("not-uploaded", "offsite=s3://ovn")).toEqual(["CronJob"]);
    expect(kindsWith("ic-failed", "siteConfigMap=own")).toEqual(["CronJob"]);
    expect(kindsWith("ic-failed")).toEqual([]);
    expect(kindsWith("OVNHA_REQUIRE_DISK")).toEqual(["Job"]);
    expect(kindsWith("OVNHA_REQUIRE_DISK", "acceptInRam=true")).toEqual([]);
  });

  test("names that look like numbers or truth values stay text", () => {
    const names = "--set-string=backups.existingClaim=2026,siteConfigMap=true";
    for (const each of objectsOf(render(["keeper.may={rebuild}", "gate.enabled=true"], names, "--namespace=1")))
      checkSchema(each);
  });

  test("values that the program accepts are not refused", () => {
    const retired = "keeper.retired={10.0.0.3,fd00::3,m-3.example}";
    const keep = "backups.keep=last=1\\, within=30d\\,size=5G";
    const all = render([retired, keep, "keeper.webhook=https://a:b@c.example/d", "exporter.ipv6=true"]);
    expect(all).toContain('--listen, "[::]:9476"');
  });

  test.each(["", "worker1"])("with anyNode and the node %j, the pod can leave, and leaves no state behind", (node) => {
    const objects = objectsOf(render(["hostPath.anyNode=true", `hostPath.node=${node}`, "offsite=s3://ovn"]));
    for (const each of objects) checkSchema(each);
    expect(JSON.stringify(objects)).not.toMatch(/persistentVolumeClaim|io\/unreachable|io\/unschedulable|subPath/i);
    const { affinity, volumes } = objects.find(({ kind }) => kind === "Deployment").spec.template.spec;
    expect(Object.keys(affinity.nodeAffinity)).toEqual(["preferredDuringSchedulingIgnoredDuringExecution"]);
    expect(volumes).toContainEqual({ name: "state", emptyDir: { sizeLimit: "10Gi" } });
    const job = objects.find(({ kind }) => kind === "CronJob").spec.jobTemplate.spec.template.spec;
    expect(Object.keys(job.affinity)).toEqual(["podAffinity"]);
    expect(job.initContainers.at(-1).args).toContain("--adopt");
  });

  test("only the keeper and the gate rewrite the site file, and only a generated one", () => {
    const pods = objectsOf(render(["gate.enabled=true"])).flatMap(({ spec }) => spec?.template?.spec ?? []);
    const writers = pods.flatMap((pod) => pod.containers).filter((each) => /GENERATED_SITE/.test(JSON.stringify(each)));
    expect(writers.map(({ name }) => name)).toEqual(["gate", "keeper"]);
    for (const { volumeMounts } of writers) expect(volumeMounts[0]).toEqual({ name: "site", mountPath: "/etc/ovnha" });
    expect(text("kubernetes/watch.yaml")).not.toContain("GENERATED_SITE");
  });

  test("the keeper starts and stays on a node without a network, from the image that is there", () => {
    const { spec } = objectsOf(render([])).find(({ kind }) => kind === "Deployment").spec.template;
    for (const taint of ["not-ready", "network-unavailable"])
      expect(spec.tolerations).toContainEqual({ operator: "Exists", key: `node.kubernetes.io/${taint}` });
    for (const each of [...spec.initContainers, ...spec.containers]) expect(each.imagePullPolicy).toBe("IfNotPresent");
  });

  test.each([
    [["remove-ids", "hand-over"], false, false],
    [["rejoin"], true, false],
    [["contain"], true, true],
    [["rebuild"], true, true],
    [["restore"], true, true],
    [["heal"], true, true],
  ])("a keeper that may %j: creates pods %s; stops the controllers %s", (may, creates, recovers) => {
    const all = JSON.stringify(objectsOf(render([`keeper.may={${may}}`])));
    expect(all.includes('"verbs":["create","delete"')).toBe(creates);
    for (const word of ["ovnha-freeze-", "kube-ovn-controller-", "'ovs-ovn-'", '"--interval","10s"'])
      expect(all.includes(word), word).toBe(recovers);
  });

  test.each([
    ["image=", /--set image=REGISTRY/],
    ["keeper.may={rebild}", /keeper\/may\/0.*'rejoin'/],
    ["keeper.evidence=60", /'evidence' not allowed/],
    ["keeper.alertmanager=alertmanager:9093", /keeper.alertmanager must begin with http/],
    ["keeper.retired={10.0.0.3:6643}", /keeper.retired .*"10.0.0.3:6643"/],
    ["hostPath.path=/srv/ovnha", /--set hostPath.node=NODE/],
    ["hostPath.anyNode=true", /--set offsite=/],
    ["hostPath.node=a,hostPath.path=backups", /hostPath\/path/],
    ["hostPath.node=a,hostPath.path=/srv/../etc/origin/backups", /is in \/etc\/origin,/],
    ["backups.continuousKeepSize=much", /backups\/continuousKeepSize/],
    ["offsite=https://s3.example/ovn", /offsite.*does not match/],
    ["retention.days=0", /retention\/days/],
    ["retention.sizeGiB=2,backups.continuousKeepSize=4G", /set the same limit/],
    ["retention.days=7,siteConfigMap=mine", /move it to your site file/],
    ["keeper=null", /missing property 'keeper'/],
    ["backups.keep=dayly=7", /backups.keep .*"dayly=7"/],
    ["gate.enable=true", /'enable' not allowed/],
    ["prometheus.rules=true", /prometheus\/rules/],
    [`prometheus.rules=${RULES}`, /--set-file/],
  ])("%s is refused", (value, message) => {
    expect(() => render([value])).toThrow(message);
  });
});

test("a start writes the site file, even without a member's Node, and a reboot keeps it", ({ onTestFinished }) => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const path = join(folder, "site.yaml");
  const start = (found: string, code: number = 0): number | null => {
    writeFileSync(join(folder, "ovnha"), `#!/bin/sh\nprintf %s "$FOUND"; exit ${code}\n`, { mode: 0o755 });
    const env = { PATH: `${folder}:${process.env["PATH"]}`, FOUND: found, BACKUP_SETTINGS: "offsite: s3://ovn/site" };
    return spawnSync("sh", [join(DEPLOY, "chart/find-site.sh"), "kube-system", folder], { env }).status;
  };
  const site = (name: string): string =>
    `profile: kube-ovn\nmembers: [{ name: ${name}, address: 10.0.0.1 }]\ntls: {}\n`;
  const partial = `# - the node of a member\n${site("unknown")}`;
  expect([start("", 3), existsSync(path), start(partial), existsSync(path)]).toEqual([1, false, 0, true]);
  rmSync(path);
  expect([start(site("first")), start(site("second")), start("", 3), start(partial)]).toEqual([0, 0, 0, 0]);
  expect(parseSite(readFileSync(path, "utf8"), path)).toMatchObject({
    members: [{ name: "first" }],
    tls: { key: "/var/run/tls/key" },
    backups: "/var/backups/ovn",
    offsite: "s3://ovn/site",
  });
});
