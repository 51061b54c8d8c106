/** Which volumes of a StatefulSet a pod of ovnha may mount. The lab of Kubernetes carries out the plans. */
import { expect, test } from "vitest";
import { parseSite } from "../../../src/site/parse.ts";
import { readerPodOf } from "../../../src/reach/kubernetes/file-pod.ts";
import { liveSite } from "../../../src/reach/kubernetes/live-site.ts";
import {
  claimOf,
  domainOf,
  nodeSelectors,
  whyNoStop,
  withRaftAddresses,
} from "../../../src/reach/kubernetes/volumes.ts";
import type { Container, Workload, Workloads } from "../../../src/reach/kubernetes/workloads.ts";

const set = (container: Partial<Container> = {}): Workload => ({
  kind: "StatefulSet",
  name: "ovn-central",
  replicas: 3,
  labels: { app: "ovn-central" },
  annotations: {},
  nodeSelector: {},
  container: "ovn-central",
  claims: ["ovn-data"],
  podSpec: {
    containers: [{ name: "ovn-central", volumeMounts: [{ name: "ovn-data", mountPath: "/etc/ovn/" }], ...container }],
  },
});
const WORKLOADS: Workloads = {
  namespace: "hcp",
  central: set(),
  addresses: [0, 1, 2].map((n) => `ovn-central-${n}.ovn-central.hcp.svc`),
  ports: { nb: { client: 6641, raft: 6643 }, sb: { client: 6642, raft: 6644 } },
  user: { user: "65534", group: "65534" },
};

const onHost = { key: "kubernetes.io/hostname", operator: "In", values: ["n1"] };
const volume = (terms: object[] | undefined, mode = "ReadWriteOnce") => ({
  metadata: { name: "v" },
  spec: { accessModes: [mode], nodeAffinity: terms && { required: { nodeSelectorTerms: terms } } },
});

test.each([
  ["one node", volume([{ matchExpressions: [onHost] }]), "kubernetes.io/hostname in (n1)"],
  ["any node", volume(undefined), undefined],
  ["either of two terms", volume([{ matchExpressions: [onHost] }, { matchExpressions: [onHost] }]), undefined],
  ["all nodes but one", volume([{ matchExpressions: [{ ...onHost, operator: "NotIn" }] }]), undefined],
  ["one pod at a time", volume([{ matchExpressions: [onHost] }], "ReadWriteOncePod"), undefined],
])("the nodes of a volume for %s", (_, given, selector) => {
  expect(nodeSelectors([given]).get("v")).toBe(selector);
});

test("pods are stopped only without a hook, and with each volume on a node of its own", () => {
  expect(claimOf(set(), "ovn-central-1", "/etc/ovn")).toBe("ovn-data-ovn-central-1");
  expect(whyNoStop(set(), ["a", "b", "c"])).toBeUndefined();
  expect(whyNoStop(set({ lifecycle: { preStop: {} } }), ["a", "b", "c"])).toContain("preStop");
  expect(whyNoStop(set(), ["a", undefined, "c"])).toContain("no node-local volume");
  expect(whyNoStop(set(), ["a", "a", "c"])).toContain("same node");
});

function fitted(member: object = {}) {
  const members = [2, 0, 1].map((n) => ({ name: `ovn-central-${n}`, ...member }));
  const site = parseSite(JSON.stringify({ profile: "kube-ovn-hcp", members }), "site.yaml");
  const placed = site.members.map((one) => ({ ...one, host: { ...one.host, node: `node${one.name.at(-1)}` } }));
  return liveSite({ ...site, members: placed }, { namespace: "hcp" }, WORKLOADS, [
    { app: "ovnha-hold", node: "node1" },
  ]);
}

test("a hosted control plane is never scaled, and a restart removes the hold of its member", () => {
  const { members, profile, platform } = fitted();
  expect(members.map(({ name }) => name)).toEqual(["ovn-central-0", "ovn-central-1", "ovn-central-2"]);
  expect(platform?.held).toEqual(["ovn-central-1"]);
  expect(members[1]?.host).toMatchObject({
    filePod: { nodeName: "node1", volumes: [{ persistentVolumeClaim: { claimName: "ovn-data-ovn-central-1" } }] },
  });
  const { stop = [], restart = [] } = members[1]?.databases.nb ?? {};
  for (const commands of [stop, restart, profile.stopAll])
    expect(commands.join()).toContain("ovnha-hold-ovn-central-1");
  expect([stop, profile.stopAll, profile.startAll].flat(2)).not.toContain("scale");
});

test("Raft addresses get the domain of the cluster, and those of another cluster are refused", () => {
  const domain = domainOf("search hcp.svc.k8s.example svc.k8s.example k8s.example\nnameserver 10.96.0.10\n") ?? "";
  const [first] = fitted().members;
  expect(first && withRaftAddresses(first, WORKLOADS, domain).addresses).toEqual({
    nb: "tcp:ovn-central-0.ovn-central.hcp.svc.k8s.example:6643",
    sb: "tcp:ovn-central-0.ovn-central.hcp.svc.k8s.example:6644",
  });
  expect(domainOf("nameserver 192.0.2.1\n")).toBeUndefined();
  expect(() => fitted({ address: "ovn-central-0.ovn-central.other.svc.k8s.example" })).toThrow();
});

test("the pod that only reads a volume has the account and the rights of the database pod", () => {
  const securityContext = { runAsNonRoot: true, capabilities: { drop: ["ALL"] } };
  const own = set({ securityContext });
  const podSpec = { ...own.podSpec, serviceAccountName: "ovncluster", securityContext: { fsGroup: 1000 } };
  const spec = readerPodOf({ ...own, podSpec }, "node1", "ovn-central-1");
  expect(spec).toMatchObject({ hostPID: false, hostNetwork: false, serviceAccountName: "ovncluster" });
  expect(spec["securityContext"]).toEqual({ fsGroup: 1000 });
  expect(spec["containers"]).toEqual([expect.objectContaining({ securityContext })]);
});
