/** A site of Kube-OVN, fitted to its workloads. The lab of Kubernetes carries out the commands. */
import { execFileSync } from "node:child_process";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { parseSite } from "../../../src/site/parse.ts";
import { beforeJoin } from "../../../src/reach/kubernetes/before-join.ts";
import { liveSite, type PlacedPod } from "../../../src/reach/kubernetes/live-site.ts";
import { needsLabel, nodeSelectorsOf } from "../../../src/reach/kubernetes/master-nodes.ts";
import type { Workload, Workloads } from "../../../src/reach/kubernetes/workloads.ts";

const workload = (name: string, more: Partial<Workload> = {}): Workload => ({
  kind: "Deployment",
  name,
  replicas: 2,
  labels: { app: name },
  annotations: {},
  nodeSelector: { "kube-ovn/role": "master" },
  container: name,
  podSpec: {
    containers: [
      {
        name,
        image: "registry.example/kube-ovn:1",
        env: [{ name: "ENABLE_BIND_LOCAL_IP", value: "true" }],
        volumeMounts: [
          { name: "files", mountPath: "/etc/ovn" },
          { name: "tls", mountPath: "/var/run/tls" },
        ],
      },
    ],
    volumes: [
      { name: "files", hostPath: { path: "/var/lib/ovn" } },
      { name: "tls", secret: { secretName: "kube-ovn-tls" } },
    ],
  },
  ...more,
});
const WORKLOADS: Workloads = {
  namespace: "kube-system",
  central: workload("ovn-central", { replicas: 3 }),
  controller: workload("kube-ovn-controller"),
  monitor: workload("kube-ovn-monitor"),
  addresses: ["10.0.0.3", "10.0.0.1", "10.0.0.2"],
  ports: { nb: { client: 6641, raft: 6643 }, sb: { client: 6642, raft: 6644 } },
  hostFolder: "/var/lib/ovn",
  user: { user: "65534", group: "65534" },
  cni: { file: "/etc/cni/net.d/10-kube-ovn.conflist", template: "/kube-ovn/01-kube-ovn.conflist", isSecondary: false },
  joinGateway: "fd00::1",
  pinger: "kube-ovn-pinger",
};
const RUNNING: PlacedPod[] = [1, 2, 3].map((n) => ({ app: "ovn-central", node: `m${n}` }));

function fitted(workloads: Partial<Workloads> = {}, pods = RUNNING, file: object = {}, member: object = {}) {
  const members = [1, 2, 3].map((n) => ({ name: `m${n}`, address: `10.0.0.${n}`, ...member }));
  const site = parseSite(JSON.stringify({ profile: "kube-ovn", members, ...file }), "site.yaml");
  const live = liveSite(site, { namespace: "kube-system", context: "prod" }, { ...WORKLOADS, ...workloads }, pods);
  const { stopAll, startAll, freeze, thaw } = live.profile;
  const own = live.members.flatMap(({ databases: { nb } }) => [...nb.stop, ...nb.start]);
  return { ...live, commands: [...stopAll, ...startAll, ...freeze, ...thaw, ...own].map((words) => words.join(" ")) };
}

test("only a stop of all members shortens the time that their pods get to end", () => {
  const { commands, profile } = fitted();
  expect(commands.filter((line) => line.includes("--grace-period=5"))).toEqual([profile.stopAll.at(-1)?.join(" ")]);
});

test("no command changes a label or a replica count, and each goes to the same cluster", () => {
  const { commands } = fitted();
  expect(commands.filter((line) => / (label|scale|patch) /.test(line))).toEqual([]);
  expect(commands.filter((line) => !line.includes("kubectl --context=prod --namespace=kube-system"))).toEqual([]);
});

test("members are in the order of NODE_IPS, and the proof has the facts of the workloads", () => {
  const { members, profile } = fitted();
  expect(members.map(({ name }) => name)).toEqual(["m3", "m1", "m2"]);
  expect(profile.proof?.cni).toMatchObject({ file: "/etc/cni/net.d/10-kube-ovn.conflist" });
  expect(profile.proof?.ping).toEqual(expect.arrayContaining(["ping6", "fd00::1"]));
  const secondary = fitted({ cni: { file: "/etc/cni/net.d/90-x", template: "/x", isSecondary: true } });
  expect(secondary.profile.proof?.cni).toBe(false);
  expect(JSON.stringify(secondary.members[0]?.host)).not.toContain("/etc/cni");
});

test("the file pod has the folders of the node and no secret; over ssh, the paths are those of the node", () => {
  const [inPod] = fitted().members;
  expect(inPod?.databases.nb).toMatchObject({ file: "/etc/ovn/ovnnb_db.db", companions: ["/etc/ovn/ovnnb_db.hdr"] });
  expect(inPod?.host).toMatchObject({
    filePod: {
      nodeName: "m3",
      volumes: [{ hostPath: { path: "/var/lib/ovn" } }, { hostPath: { path: "/etc/cni/net.d" } }],
    },
  });
  const [elsewhere] = fitted({}, RUNNING, { layout: { hostFolder: "/var/lib/ovn" } }).members;
  expect(elsewhere?.databases.nb.companions).toEqual(["/etc/ovn/ovnnb_db.hdr"]);
  const [overSsh] = fitted({}, RUNNING, {}, { ssh: "root@host" }).members;
  expect(overSsh?.host.kind).toBe("ssh");
  expect(overSsh?.databases.sb).toMatchObject({
    file: "/var/lib/ovn/ovnsb_db.db",
    companions: ["/var/lib/ovn/ovnsb_db.hdr"],
  });
});

test("the file pod has the folder in which check-dirs remembers the member, and no other of an init container", () => {
  const { podSpec } = WORKLOADS.central;
  const volumeMounts = ["/var/lib/ovnha", "/run/other"].map((mountPath, n) => ({ name: `init-${n}`, mountPath }));
  const more = volumeMounts.map(({ name, mountPath }) => ({ name, hostPath: { path: mountPath } }));
  const initContainers = [{ name: "check-dirs", volumeMounts }];
  const guarded = { ...podSpec, initContainers, volumes: [...(podSpec.volumes ?? []), ...more] };
  const [member] = fitted({ central: { ...WORKLOADS.central, podSpec: guarded } }).members;
  const paths = ["/var/lib/ovn", "/var/lib/ovnha", "/etc/cni/net.d"];
  expect(member?.host).toMatchObject({ filePod: { volumes: paths.map((path) => ({ hostPath: { path } })) } });
});

test("what the site file sets itself is kept", () => {
  const own = { stop: [["my-stop"]], start: [["my-start"]], file: "/data/nb.db" };
  const layout = { freeze: [["my-freeze"]], thaw: [["my-thaw"]], proof: { ping: false } };
  const { members, profile } = fitted({}, RUNNING, { nb: own, layout }, { ssh: "root@host" });
  expect(members[0]?.databases.nb).toMatchObject({ stop: own.stop, file: own.file });
  expect(members[0]?.databases.nb.start.join(" ")).toMatch(/^my-start .*delete,pod,--selector=app=ovnha-hold/);
  expect(profile).toMatchObject(layout);
  const halves = { thaw: [["my-thaw"]], startAll: [["my-start"]] };
  expect(fitted({}, RUNNING, { layout: halves }).profile).toMatchObject(halves);
});

test("the site file of another cluster is refused", () => {
  expect(() => fitted({ addresses: ["10.9.0.1"] })).toThrow(/10\.9\.0\.1\b.*--context/);
});

test("what a plan with the commands of the profile took away is given back, but never a label of others", () => {
  const down = { central: workload("ovn-central", { replicas: 0 }), controller: workload("c", { replicas: 0 }) };
  const text = fitted(down, []).commands.join("\n");
  expect(text).toContain("scale deployment ovn-central --replicas=3");
  expect(text).toContain("scale deployment c --replicas=3");
  expect(text).toContain("label node m2 kube-ovn/role=master");
  const nodeSelector = { "node-role.kubernetes.io/control-plane": "" };
  const others = { central: workload("ovn-central", { nodeSelector }), controller: down.controller };
  expect(fitted(others, []).commands.join("\n")).not.toMatch(/ (label|scale) /);
});

test("holds of earlier plans are found", () => {
  const pods = [...RUNNING, { app: "ovnha-hold", node: "m2" }, { app: "ovnha-freeze", node: "m1" }];
  expect(fitted({}, pods).platform).toMatchObject({ held: ["m2"], isFrozen: true, unlabelled: [], scaleUp: [] });
});

test("a file that joins is renewed and gets its listeners; any other file is left alone", ({ onTestFinished }) => {
  const folder = temporaryFolder();
  onTestFinished(() => removeFolder(folder));
  const [file, listeners] = [join(folder, "ovnnb_db.db"), join(folder, "ovnnb_local_config.db")];
  const tls = { secret: "kube-ovn-tls", folder: "/var/run/tls" };
  const [program, ...args] = beforeJoin({ ...WORKLOADS, tls }, "nb", { file, clientPort: 6641 }, "10.0.0.1");
  const isRenewed = (text: string): boolean => {
    writeFileSync(file, text);
    const { ino } = statSync(file);
    execFileSync(program, args);
    expect(readFileSync(file, "utf8")).toBe(text);
    return statSync(file).ino !== ino;
  };
  expect(isRenewed("header\n{}\n")).toBe(true);
  const query = '["Local_Config",{"op":"select","table":"Connection","where":[],"columns":["target"]}]';
  const found =
    realOvs() === "present" ? execFileSync("ovsdb-tool", ["query", listeners, query]) : readFileSync(listeners);
  expect(`${found}`).toContain('"target":"pssl:6641:[10.0.0.1]"');
  writeFileSync(listeners, "of the start script");
  expect(isRenewed("header\n{}\nheader\n{}\n")).toBe(false);
  expect(readFileSync(listeners, "utf8")).toBe("of the start script");
});

test.each([
  [[{ key: "kube-ovn/role", operator: "In", values: ["master"] }], ["kube-ovn/role=master"]],
  [
    [
      { key: "a", operator: "Exists" },
      { key: "b", operator: "In", values: ["x", "y"] },
    ],
    ["a", "b in (x,y)"],
  ],
])("node affinity selects the masters too (%#)", (alternatives, selectors) => {
  const nodeSelectorTerms = alternatives.map((requirement) => ({ matchExpressions: [requirement] }));
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  const anywhere = { ...WORKLOADS.central, nodeSelector: { "kubernetes.io/os": "linux" } };
  const central = { ...anywhere, podSpec: { ...anywhere.podSpec, affinity } };
  expect(needsLabel(anywhere)).toBe(false);
  expect(nodeSelectorsOf(central)).toEqual(selectors.map((selector) => `kubernetes.io/os=linux,${selector}`));
  expect(fitted({ central }, RUNNING.slice(1)).platform?.unlabelled).toEqual(["m1"]);
});

test.each([false, true])("a start keeps the replica off a waiting master, except in a rollout (%s)", (isRollingOut) => {
  const labelled = [1, 2, 3, 4].map((n) => ({ name: `m${n}`, addresses: [`10.0.0.${n}`], isReady: true }));
  const members = labelled.slice(0, 3).map(({ name, addresses: [address] }) => ({ name, address }));
  const site = parseSite(JSON.stringify({ profile: "kube-ovn", members }), "site.yaml");
  const masters = { nodeIps: WORKLOADS.addresses, labelled, clients: [], isRollingOut };
  const live = liveSite(site, { namespace: "kube-system" }, WORKLOADS, RUNNING, masters);
  for (const commands of [live.profile.startAll, live.members[0]!.databases.nb.start]) {
    const text = commands.map((command) => command.join(" ")).join("\n");
    if (isRollingOut) expect(text).not.toContain("m4");
    else expect(text).toMatch(/ovnha-hold-m4.*ovnha-hold \S+=m3.*get pods.*ovnha-hold \S+=m4$/s);
  }
});

const CONTROL_PLANE = { nodeSelector: { "node-role.kubernetes.io/control-plane": "" } };
const WITHOUT_M3 = RUNNING.slice(0, 2);
const HELD_M3 = { app: "ovnha-hold", node: "m3" };

test.each([
  ["nothing is missing", {}, RUNNING, [1, 2, 3], {}],
  ["a running pod has outlived its label", {}, RUNNING, [1, 2], { m3: "no-label" }],
  ["the start puts Kube-OVN's own label back", {}, WITHOUT_M3, [1, 2], {}],
  ["a label of others is missing", CONTROL_PLANE, WITHOUT_M3, [1, 2], { m3: "no-label" }],
  ["the label has moved to a successor", CONTROL_PLANE, WITHOUT_M3, [1, 2, 4], {}],
  ["the Deployment is scaled to 2", { replicas: 2 }, WITHOUT_M3, [1, 2, 3], { m3: "no-replica" }],
  ["it is scaled to 2, and m3 has no label", { replicas: 2 }, WITHOUT_M3, [1, 2], { m3: "no-replica" }],
  ["it is scaled to 2, and m3 is held", { replicas: 2 }, [...WITHOUT_M3, HELD_M3], [1, 2, 3], { m3: "no-replica" }],
  ["a node that is down has one of 2 replicas", { replicas: 2 }, WITHOUT_M3, [-1, 2, 3], {}],
  ["the start scales the Deployment up from 0", { replicas: 0 }, [], [1, 2, 3], {}],
])("the obstacles to a start if %s", (_, more, pods, numbers, expected) => {
  // A negative number is a labelled node that is not ready.
  const labelled = numbers
    .map(Math.abs)
    .map((n) => ({ name: `m${n}`, addresses: [`10.0.0.${n}`], isReady: numbers.includes(n) }));
  const obstaclesWith = (file: object) => {
    const members = [1, 2, 3].map((n) => ({ name: `m${n}`, address: `10.0.0.${n}` }));
    const site = parseSite(JSON.stringify({ profile: "kube-ovn", members, ...file }), "site.yaml");
    const workloads = { ...WORKLOADS, central: { ...WORKLOADS.central, ...more } };
    const masters = { nodeIps: WORKLOADS.addresses, labelled, clients: [] };
    return liveSite(site, { namespace: "kube-system" }, workloads, pods, masters).platform?.startObstacles;
  };
  expect(obstaclesWith({})).toEqual(expected);
  expect(obstaclesWith({ nb: { start: [["own-start"]] } })).toEqual({});
});
