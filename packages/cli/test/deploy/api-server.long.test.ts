/** The manifests on a real API server, without nodes. Needs the `PROGRAMS` on `PATH`, or those of the Kubernetes lab. */
import { type ChildProcess, execFileSync, spawnSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, removeFolder, startProcess, temporaryFolder, waitFor } from "@ovnha/testkit";
import { fetchPrograms, isFetched } from "@ovnha/testkit/kubernetes/programs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { DEPLOY, PATCH, text } from "./files.ts";

if (isFetched()) vi.stubEnv("PATH", `${fetchPrograms()}/bin:${process.env["PATH"]}`);
const PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm"];
const isInstalled = PROGRAMS.every((name) => spawnSync("sh", ["-c", `command -v ${name}`]).status === 0);
const AS_OVNHA = "--as=system:serviceaccount:kube-system:ovnha";

describe.skipIf(!isInstalled)("on an API server", { timeout: 120_000 }, () => {
  let folder: string;
  const children: ChildProcess[] = [];
  const inside = (name: string): string => join(folder, name);

  /** Returns the exit code and all output. */
  function kubectl(line: string, input?: object): string {
    const args = [`--kubeconfig=${inside("config")}`, `--cache-dir=${inside("cache")}`, ...line.split(" ")];
    const options = { cwd: inside("kubernetes"), input: JSON.stringify(input), timeout: 60_000 };
    const { status, stdout, stderr } = spawnSync("kubectl", args, options);
    return `${status} ${stdout}${stderr}`;
  }
  const must = (line: string, input?: object): void => expect(kubectl(line, input)).toMatch(/^0 (?!.*Warning)/s);
  /** Policies and budgets take effect after a moment. */
  const soon = (ask: () => string, answer: RegExp): Promise<unknown> =>
    waitFor(() => expect(ask()).toMatch(answer) ?? true, { what: `${answer}` });

  function setReady(name: string, isReady: boolean): void {
    const status = { phase: "Running", conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] };
    must(`patch pod ${name} --subresource=status --type=merge --patch=${JSON.stringify({ status })}`);
  }

  function addPod(app: string, node: string): void {
    const name = `${app}-${node}`;
    const spec = { nodeName: node, serviceAccountName: "ovnha", containers: [{ name: app, image: "none" }] };
    const metadata = { name, labels: { app } };
    must("create -f -", {
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      spec: { ...spec, terminationGracePeriodSeconds: 0 },
    });
    setReady(name, true);
  }

  beforeAll(async () => {
    folder = temporaryFolder();
    cpSync(join(DEPLOY, "kubernetes"), inside("kubernetes"), { recursive: true });
    writeFileSync(inside("kubernetes/site.yaml"), text("site-kube-ovn.yaml"));
    const [etcd, peers, port] = [await freePort(), await freePort(), await freePort()];
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    writeFileSync(inside("key"), privateKey.export({ type: "pkcs8", format: "pem" }));
    const token = crypto.randomUUID();
    writeFileSync(inside("tokens"), `${token},admin,1,system:masters\n`);
    const config = {
      clusters: [{ name: "c", cluster: { server: `https://127.0.0.1:${port}`, "insecure-skip-tls-verify": true } }],
      users: [{ name: "u", user: { token } }],
      contexts: [{ name: "c", context: { cluster: "c", user: "u", namespace: "kube-system" } }],
      "current-context": "c",
    };
    writeFileSync(inside("config"), JSON.stringify(config));
    const start = (program: string, options: Record<string, unknown>): void => {
      const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
      children.push(startProcess(program, args, inside(`${program}.log`)));
    };
    const url = `http://127.0.0.1:${etcd}`;
    start("etcd", {
      "data-dir": inside("etcd"),
      "listen-client-urls": url,
      "advertise-client-urls": url,
      "listen-peer-urls": `http://127.0.0.1:${peers}`,
    });
    start("kube-apiserver", {
      "etcd-servers": url,
      "bind-address": "127.0.0.1",
      "advertise-address": "192.0.2.1",
      "secure-port": port,
      "cert-dir": inside("certificates"),
      "token-auth-file": inside("tokens"),
      "authorization-mode": "RBAC",
      "service-account-issuer": "https://kubernetes.default.svc",
      "service-account-key-file": inside("key"),
      "service-account-signing-key-file": inside("key"),
    });
    await soon(() => kubectl("get --raw=/readyz"), /^0 ok/);
    start("kube-controller-manager", {
      kubeconfig: inside("config"),
      controllers: "disruption",
      "leader-elect": false,
      "secure-port": 0,
    });
    must("apply --kustomize .");
    for (const name of ["master-1", "master-2", "master-3"]) {
      must("create -f -", {
        apiVersion: "v1",
        kind: "Node",
        metadata: { name, labels: { "kube-ovn/role": "master", a: "b" } },
      });
      addPod("ovn-central", name);
    }
    addPod("etcd", "master-1");
  }, 180_000);

  afterAll(async () => {
    for (const child of children) if (child.kill("SIGKILL")) await once(child, "exit");
    removeFolder(folder);
  });

  test("at first, ovnha can run commands in the database pods, and nothing else", async () => {
    await soon(() => kubectl(`${AS_OVNHA} exec etcd-master-1 -- true`), /may use only .* ovn-central pods/);
    // The request was allowed, and went as far as it can without a kubelet.
    expect(kubectl(`${AS_OVNHA} exec ovn-central-master-1 -- true`)).toMatch(/no preferred addresses/);
    must(`${AS_OVNHA} get pods --selector=app=ovn-central --field-selector=spec.nodeName=master-1`);
    must(`${AS_OVNHA} get validatingwebhookconfigurations,mutatingwebhookconfigurations`);
    must(`${AS_OVNHA} get namespace kube-system`);
    must(`${AS_OVNHA} get nodes`);
    must(`${AS_OVNHA} get --ignore-not-found deployment/ovnha cronjob/ovnha-backup pdb/ovnha-gate daemonset/ovs-ovn`);
    must(`${AS_OVNHA} auth can-i --quiet create events`);
    must(`${AS_OVNHA} auth can-i --quiet get pods --subresource=log`);
    for (const right of ["delete pods", "create pods", "get secrets", "patch nodes", "list pods --all-namespaces"])
      expect(kubectl(`${AS_OVNHA} auth can-i --quiet ${right}`), right).toMatch(/^1 /);
  });

  test("with keeper-rights.yaml, it can make its own pods and delete a member's, and change nothing else", async () => {
    must("apply --filename keeper-rights.yaml");
    // No controller makes it here, and a pod without an account is refused before the policy is asked.
    must("create serviceaccount default");
    await soon(() => kubectl(`${AS_OVNHA} run other --image=none --dry-run=server`), /may create only/);
    expect(kubectl(`${AS_OVNHA} create job other --image=none`)).toMatch(/may create only/);
    expect(kubectl(`${AS_OVNHA} delete pod etcd-master-1`)).toMatch(/may use only .* ovn-central pods/);
    for (const line of ["label node master-1 a-", "scale deployment ovnha --replicas=0", "get deployment coredns"])
      expect(kubectl(`${AS_OVNHA} ${line}`)).toMatch(/is forbidden/);
    must(`${AS_OVNHA} run ovnha-hold-dry-run --image=none --dry-run=server`);
    must(`${AS_OVNHA} create job ovnha-files-1 --image=none`);
    must(`${AS_OVNHA} delete job --ignore-not-found --wait=false ovnha-files-1`);
    must(`${AS_OVNHA} delete pod --selector=app=ovn-central --field-selector=spec.nodeName=master-1`);
    expect(kubectl("get pod ovn-central-master-1")).toMatch(/NotFound/);
    addPod("ovn-central", "master-1");
  });

  test("with drain-gate.yaml, one member is evicted while the gate is open, and none while it is shut", async () => {
    must("apply --filename drain-gate.yaml");
    await soon(() => kubectl(`${AS_OVNHA} get pods --all-namespaces --field-selector=spec.nodeName=master-1`), /^0 /);
    const evict = (name: string): string =>
      kubectl(`create --raw=/api/v1/namespaces/kube-system/pods/${name}/eviction -f -`, {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name },
      });
    const healthy = (): string => kubectl("get pdb ovnha-gate --output=jsonpath={.status.currentHealthy}");
    addPod("ovnha-gate", "worker");
    await soon(healthy, /^0 4/);
    setReady("ovnha-gate-worker", false);
    await soon(healthy, /^0 3/);
    expect(evict("ovn-central-master-1")).toMatch(/disruption budget/);
    setReady("ovnha-gate-worker", true);
    await soon(healthy, /^0 4/);
    expect(evict("ovn-central-master-1")).toMatch(/^0 /);
    expect(evict("ovn-central-master-2")).toMatch(/disruption budget/);
    // The pod of the gate must not block the drain of its own node.
    setReady("ovnha-gate-worker", false);
    expect(evict("ovnha-gate-worker")).toMatch(/^0 /);
  });

  test("helm refuses a namespace without ovn-central, and a gate for another number of members", () => {
    const install = (values: string): string => {
      const options = [
        "--namespace=ovn",
        "--dry-run=server",
        "--take-ownership",
        `--set=image=none,hostPath.node=master-1,${values}`,
      ];
      const args = ["install", "ovnha", join(DEPLOY, "chart"), `--kubeconfig=${inside("config")}`, ...options];
      const { status, stderr } = spawnSync("helm", args, { env: { ...process.env, HOME: folder }, timeout: 60_000 });
      return `${status} ${stderr}`;
    };
    must("create namespace ovn");
    expect(install("gate.enabled=false")).toMatch(/^1 .*the namespace ovn has no Deployment ovn-central/s);
    expect(install("gate.enabled=true,backups.atInstall=false")).toMatch(/^0 /);
    must("create deployment ovn-central --namespace=ovn --image=none --replicas=5");
    expect(install("gate.enabled=false")).toMatch(/^0 /);
    expect(install("gate.enabled=true")).toMatch(/^1 .*--set gate.members=5/s);
    expect(install("gate.enabled=true,gate.members=5")).toMatch(/^0 /);
  });

  describe("the chart's preflight checks", () => {
    /** Returns the exit code and the notes or the error, on one line. */
    function install(...values: readonly string[]): string {
      const options = [
        "--namespace=preflight",
        "--dry-run=server",
        "--take-ownership",
        `--set=${["image=ovnha:1", ...values]}`,
      ];
      const args = ["install", "ovnha", join(DEPLOY, "chart"), `--kubeconfig=${inside("config")}`, ...options];
      const { status, stdout, stderr } = spawnSync("helm", args, {
        env: { ...process.env, HOME: folder },
        timeout: 60_000,
      });
      return `${status} ${String(stdout).split("\nNOTES:")[1] ?? ""}${stderr}`.replace(/\s+/g, " ");
    }
    const WITHOUT_WARNING = /^0 (?!.*WARNING)/;
    const ON_NODE = "hostPath.node=master-1";

    beforeAll(() => {
      must("create namespace preflight");
      must("create deployment ovn-central --namespace=preflight --image=none");
      const spec = { volumes: [{ name: "databases", hostPath: { path: "/data/ovn" } }] };
      must(
        `patch deployment ovn-central --namespace=preflight --patch=${JSON.stringify({ spec: { template: { spec } } })}`,
      );
    }, 120_000);

    test.each([
      ["state.claim=true", /^1 .*ovn-backups would stay Pending: the cluster has no default storage class/],
      ["backups.storageClass=typo", /^1 .*the storage class typo does not exist/],
      [`${ON_NODE},backups.existingClaim=typo`, /^1 .*has no PersistentVolumeClaim typo/],
      ["hostPath.node=typo", /^1 .*has no node typo/],
      [`${ON_NODE},siteConfigMap=typo`, /^1 .*has no ConfigMap typo/],
      [`${ON_NODE},hostPath.path=/data/ovn/backups`, /^1 .*is in \/data\/ovn,/],
      ["nodeSelector.a=c", /^1 .*master-1 lacks the label a=c/],
      [`${ON_NODE},hostPath.path=/data/ovnha,nodeSelector.a=b`, WITHOUT_WARNING],
      ["skipPreflight=true", WITHOUT_WARNING],
    ])("%s", (values, answer) => {
      expect(install(values)).toMatch(answer);
    });

    test("a taint needs a toleration, and an image that is never pulled must be on the node", () => {
      must("taint node master-3 dedicated=network:NoSchedule");
      const status = { images: [{ names: ["docker.io/library/ovnha:1"] }] };
      must(`patch node master-3 --subresource=status --patch=${JSON.stringify({ status })}`);
      const node = "hostPath.node=master-3,imagePullPolicy=Never,tolerations[0].key=dedicated";
      expect(install(node, "tolerations[0].value=other")).toMatch(/^1 .*has the taint dedicated:NoSchedule/);
      expect(install(node, "tolerations[0].value=network")).toMatch(WITHOUT_WARNING);
      expect(install(node, "tolerations[0].operator=Exists", "image=ovnha:2")).toMatch(
        /^1 .*does not report the image ovnha:2/,
      );
    });

    test("each claim needs its own PersistentVolume that is large enough", () => {
      const addVolume = (name: string, storage: string, source: object): void => {
        const spec = { capacity: { storage }, accessModes: ["ReadWriteOnce"], ...source };
        must("create -f -", { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec });
      };
      addVolume("large", "1Ti", { hostPath: { path: "/large" } });
      addVolume("small", "10G", { nfs: { server: "nfs.invalid", path: "/small" } });
      expect(install()).toMatch(/^1 .*ovnha-state would stay Pending/);
      expect(install("state.claim=false")).toMatch(WITHOUT_WARNING);
      expect(install("state.size=9Gi")).toMatch(
        /^0 .*WARNING: The PersistentVolumeClaim ovnha-state uses the PersistentVolume small/,
      );
    });

    test("a storage class that is not local causes a warning", () => {
      const type = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass" };
      const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
      must("create -f -", { ...type, metadata: { name: "longhorn", annotations }, provisioner: "driver.longhorn.io" });
      must("create -f -", { ...type, metadata: { name: "disk" }, provisioner: "rancher.io/local-path" });
      expect(install()).toMatch(/^0 .*WARNING: The PersistentVolumeClaim ovn-backups uses the storage class longhorn/);
      expect(install("backups.storageClass=disk", "state.storageClass=disk")).toMatch(WITHOUT_WARNING);
    });

    test("only fail-closed webhooks that match a repair's requests cause a warning", () => {
      const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] };
      const elsewhere = { key: "kubernetes.io/metadata.name", operator: "NotIn", values: ["preflight"] };
      const webhooks = Object.entries({
        pods: {},
        jobs: { rules: [{ ...rule, apiGroups: ["batch"], operations: ["*"], resources: ["*"] }] },
        open: { failurePolicy: "Ignore" },
        excluded: { namespaceSelector: { matchExpressions: [elsewhere] } },
        labelled: { objectSelector: { matchLabels: { inject: "true" } } },
        services: { rules: [{ ...rule, resources: ["services"] }] },
      }).map(([name, fields]) => ({
        name: `${name}.policy.example`,
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        clientConfig: { service: { namespace: "preflight", name: "absent" } },
        rules: [rule],
        ...fields,
      }));
      const type = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
      must("create -f -", { ...type, metadata: { name: "policy" }, webhooks });
      const notes = install(ON_NODE);
      must("delete validatingwebhookconfiguration policy");
      expect(notes.match(/\w+(?=\.policy\.example)/g), notes).toEqual(["pods", "jobs"]);
    });

    test("a change of the backup location, or the image of an older chart, causes a warning", () => {
      const adopt = ["--namespace=preflight", "--take-ownership", "--no-hooks", `--kubeconfig=${inside("config")}`];
      const args = [
        "install",
        "ovnha",
        join(DEPLOY, "chart"),
        ...adopt,
        "--force-conflicts",
        `--set=image=none,${ON_NODE}`,
      ];
      execFileSync("helm", args, { env: { ...process.env, HOME: folder }, timeout: 60_000 });
      expect(install(ON_NODE)).toMatch(WITHOUT_WARNING);
      expect(install("hostPath.node=master-2")).toMatch(/WARNING: The backup location has changed/);

      const keeper = { name: "keeper", volumeMounts: [{ mountPath: "/var/lib/ovnha", subPath: "keeper" }] };
      const older = { spec: { template: { spec: { containers: [keeper] } } } };
      must(`patch deployment ovnha --namespace=preflight --patch=${JSON.stringify(older)}`);
      expect(install(ON_NODE)).toMatch(WITHOUT_WARNING);
      expect(install(ON_NODE, "image=none")).toMatch(/WARNING: The previous chart also used the image none/);
    });
  });

  test("the patch fits a Deployment with the volumes of ovn-central", () => {
    must("create deployment ovn-central --image=none");
    const volumes = ["host-config-ovn", "host-run-ovn"].map((name) => ({ name, hostPath: { path: `/${name}` } }));
    must(`patch deployment ovn-central --patch=${JSON.stringify({ spec: { template: { spec: { volumes } } } })}`);
    must(`patch deployment ovn-central --patch-file ${PATCH}`);
  });
});
