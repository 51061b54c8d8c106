/** Kube-OVN is found with a kubeconfig and nothing else, while no server runs. A script stands in for kubectl. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Observation, type Site, siteHere } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { findUnprotected, type Plan } from "@ovnha/operations";
import { kubeOvnBlocker } from "@ovnha/operations/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { resolveSite } from "../../src/site/site.ts";
import { crashedPod, NODES, type Setup, workloadsOf } from "../support/kube-ovn-objects.ts";
import { fakeTerminal, parsed, type Ran, runWith } from "../support/terminal.ts";

const folder = temporaryFolder();
const inside = (name: string): string => join(folder, name);
const KUBECTL = `#!/bin/sh
cd '${folder}' && echo "$*" >>calls
[ ! -e failure ] || { cat failure >&2; exit 1; }
case "$*" in
*" create "*) [ ! -e rights ] || cat rights ;;
*" exec "*) echo 'error: unable to upgrade connection: container not found ("ovn-central")' >&2; exit 1 ;;
*" logs pod/ovn-central-x1 "*) echo "ERROR! host ip 10.0.0.7 not in env NODE_IPS" ;;
*"--selector=job-name="*) echo '{"items":[{"metadata":{"name":"helper"},"status":{"phase":"Failed","message":"no room"}}]}' ;;
*"get nodes"*) cat nodes ;;
*"--namespace=$(cat namespace) get deployment/"*) cat workloads ;;
*"get pods ovn-central-x1"*) cat first ;;
*"--namespace=$(cat namespace) get pods"*) cat pods ;;
*"get pods"*) echo '{"items":[]}' ;;
esac
`;
const environment = { KUBECONFIG: `${inside("missing")}:${inside("config")}` };
const ovnha = (...args: readonly string[]): Promise<Ran> => runWith({ environment }, ...args);
const calls = (): string[] =>
  existsSync(inside("calls")) ? readFileSync(inside("calls"), "utf8").trim().split("\n") : [];

function install(setup: Setup = {}, pods: readonly object[] = [1, 2, 3].map(crashedPod)): void {
  for (const [name, items] of Object.entries({ workloads: workloadsOf(setup), pods, nodes: NODES }))
    writeFileSync(inside(name), JSON.stringify({ items }));
  writeFileSync(inside("first"), JSON.stringify(crashedPod(1)));
  writeFileSync(inside("namespace"), setup.namespace ?? "kube-system");
}

async function init(...args: readonly string[]): Promise<Site & { readonly text: string }> {
  const { code, out, err } = await ovnha("init", "--print", ...args);
  expect({ code, err }).toEqual({ code: 0, err: "" });
  return { ...parseSite(out, "site.yaml"), text: out };
}

const hasOwnServers = await siteHere().then(Boolean, () => false);

describe.skipIf(hasOwnServers)("with a kubeconfig", () => {
  let path: Disposable | undefined;
  beforeEach(() => {
    writeFileSync(inside("kubectl"), KUBECTL, { mode: 0o700 });
    path ??= usePath(`${folder}:${process.env["PATH"]}`);
    const contexts = [
      { name: "prod", context: {} },
      { name: "lab", context: { namespace: "ovn" } },
    ];
    writeFileSync(inside("config"), JSON.stringify({ "current-context": "prod", contexts }));
    for (const name of ["calls", "failure", "rights"]) rmSync(inside(name), { force: true });
    install();
  });
  afterAll(() => {
    path?.[Symbol.dispose]();
    removeFolder(folder);
  });

  it("protect names the chart, and so does the list of what is unprotected, unless the chart is there or cannot be seen", async () => {
    expect(await ovnha("protect", "--yes")).toMatchObject({ code: 1, out: expect.stringContaining("helm install") });
    const site = await init();
    expect(await findUnprotected(site)).toEqual([]);
    writeFileSync(inside("workloads"), "");
    expect(await findUnprotected(site)).toMatchObject([{ code: "no-chart" }]);
    writeFileSync(inside("failure"), "Forbidden");
    expect(await findUnprotected(site)).toEqual([]);
  });

  it("a Kube-OVN that manages its own membership is examined, and never changed", async () => {
    install({ dynamicPeers: "false" });
    expect((await init()).text).not.toContain("DYNAMIC_PEERS");
    install({ dynamicPeers: "true" });
    const site = await init();
    expect(site.members.map(({ name }) => name)).toEqual(["ovn-central-0", "ovn-central-1", "ovn-central-2"]);
    expect((await ovnha("doctor", "--samples", "1")).out).toContain("self-managed");
    const { code, out, err } = await ovnha("recover", "--yes");
    expect([code, out + err]).toEqual([1, expect.stringContaining("DYNAMIC_PEERS")]);
    const step = { effects: [{ type: "kick" }] };
    const blocker = await kubeOvnBlocker({ kind: "kick", steps: [step] } as unknown as Plan, site);
    expect(blocker?.code).toBe("SELF_MANAGED");
    expect(
      calls().filter((call) => / (apply|delete|label|scale|patch) |create (?!.*status.allowed)/.test(call)),
    ).toEqual([]);
  });

  it("status names the members in the order of NODE_IPS, with a crashed, a pending and no pod", async () => {
    install({}, [crashedPod(1), { metadata: { name: "ovn-central-y" }, spec: {}, status: { phase: "Pending" } }]);
    const { out } = await ovnha("status", "--json");
    const [northbound] = (parsed(out)["observation"] as Observation).databases;
    expect(northbound?.members).toMatchObject([
      { member: "master3", asked: { address: "tcp:[10.0.0.3]:6643" }, server: { error: { reason: "NO_POD" } } },
      { member: "master1", status: { error: { reason: "CONTAINER_DOWN" } } },
      { member: "master2", status: { error: { reason: "NO_POD" } } },
    ]);
    expect(calls().filter((call) => !call.startsWith("--context=prod --namespace=kube-system "))).toEqual([]);
  });

  it("doctor quotes the last words of a container that is down", async () => {
    const { out } = await ovnha("doctor", "--samples", "1", "--db", "nb");
    expect(out.match(/master\d.*host ip 10.0.0.7/g)).toEqual([expect.stringMatching(/^master1/)]);
    // Without its helper pods, a recovery would be refused.
    expect(out.replace(/\s+/g, " ")).toMatch(/Needs manual action:.*failed to start: no room/);
  }, 60_000);

  it("looks in the namespace of the context, and then in kube-system", async () => {
    expect((await init("--context", "lab")).members[0]?.tools).toMatchObject({
      context: "lab",
      namespace: "kube-system",
    });
    install({ namespace: "ovn" });
    expect((await init("--context", "lab")).profile.values["namespace"]).toBe("ovn");
    expect((await init("-n", "ovn")).members[0]?.tools).not.toHaveProperty("context");
    const { code, err } = await ovnha("status");
    expect([code, err.replace(/\s+/g, " ")]).toEqual([64, expect.stringMatching(/prod .*ovn-central .*kube-system/)]);
  });

  it("takes the options before the command too, and repeats them in its advice", async () => {
    const { out } = await ovnha("--context", "lab", "-n", "kube-system", "status");
    expect(out).toContain("ovnha doctor --context lab --namespace kube-system");
    expect(await ovnha("status", "--context", "")).toMatchObject({ code: 64 });
  });

  it("status names the right that is missing, and does not advise a recovery", async () => {
    const running = { containerStatuses: [{ name: "ovn-central", state: { running: {} } }] };
    install(
      {},
      [1, 2, 3].map((number) => ({ ...crashedPod(number), status: { hostIP: `10.0.0.${number}`, ...running } })),
    );
    writeFileSync(inside("rights"), "false\ntrue\ntrue\n");
    const out = (await ovnha("status")).out.replace(/\s+/g, " ");
    expect(out).toContain("permission to get pods in namespace kube-system");
    expect(out).not.toContain("ovnha recover");
  });

  it("reports what kubectl reports", async () => {
    writeFileSync(inside("failure"), "Unable to connect to the server\n");
    const { code, err } = await ovnha("status");
    expect([code, err.replace(/\s+/g, " ")]).toEqual([3, expect.stringContaining("Unable to connect to the server")]);
  });

  it("does not ask Kubernetes where something else names a cluster, or without a kubeconfig", async () => {
    const variables = { ...environment, OVN_NB_DB: "unix:/nonexistent" };
    expect((await resolveSite({}, fakeTerminal({ environment: variables }))).source).toBe("the client addresses");
    await expect(resolveSite({}, fakeTerminal())).rejects.toThrow(/no running OVN database server/);
    await ovnha("backup", "check-dirs");
    expect(calls()).toEqual([]);
  });

  it.each([[[]], [["--pod", "kube-system/ovn-central-x1"]]])(
    "init %j writes the facts of the workloads",
    async (args) => {
      install({
        addresses: "fd00::2, fd00::1,fd00::9",
        hostFolder: "/var/lib/ovn/",
        isTls: true,
        user: 0,
        nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
        metadata: { ownerReferences: [{ apiVersion: "example.org/v1", kind: "Configuration", name: "network" }] },
        controller: { replicas: 2, args: ["--node-switch-cidr=fd00:100:64::/112"] },
        agentArgs: ["--cni-conf-name=10-kube-ovn.conflist"],
      });
      const { members, profile, text } = await init(...args);
      expect(members.map(({ name, addresses }) => [name, addresses.sb])).toEqual([
        ["master2", "ssl:[fd00::2]:6644"],
        ["master1", "ssl:[fd00::1]:6644"],
        ["fd00::9", "ssl:[fd00::9]:6644"],
      ]);
      expect(members[0]?.databases.nb.file).toBe("/etc/ovn/ovnnb_db.db");
      expect(profile).toMatchObject({
        databases: { nb: { file: "/var/lib/ovn/ovnnb_db.db" } },
        owner: { user: "0" },
        values: { controllerReplicas: "2" },
        proof: { cni: { file: "/etc/cni/net.d/10-kube-ovn.conflist" } },
      });
      expect(profile.proof?.ping).toEqual(expect.arrayContaining(["ping6", "fd00:100:64::1"]));
      for (const fact of ["control-plane=", "Configuration network", "our-keys", "node name for fd00::9"])
        expect(text).toContain(fact);
    },
  );

  it.each(["--cni-conf-name=90-kube-ovn.conflist", "--non-primary-cni-mode=true"])(
    "refills no CNI folder with %s",
    async (option) => {
      install({ agentArgs: [option] });
      expect((await init()).profile.proof?.cni).toBe(false);
    },
  );

  it.each([
    ["--node-switch-cidr=100.99.7.9/20,fd00::/64", "100.99.0.1"],
    ["--node-switch-gateway=100.64.0.254", "100.64.0.254"],
  ])("takes the gateway from %s", async (option, gateway) => {
    install({ controller: { replicas: 1, args: [option] } });
    expect((await init()).profile.values["joinGateway"]).toBe(gateway);
  });

  it("aims every command of a site file at the cluster that the options name", async () => {
    const [site, own] = [inside("site.json"), [["kubectl", "scale", "deployment", "ours"]]];
    const members = [{ name: "master1", pod: { context: "prod" } }];
    writeFileSync(site, JSON.stringify({ profile: "kube-ovn", members, layout: { freeze: own } }), { mode: 0o600 });
    const {
      profile,
      members: [member],
    } = await resolveSite({ site, context: "lab", namespace: "ovn" }, fakeTerminal());
    expect(member?.tools).toMatchObject({ context: "lab", namespace: "ovn" });
    for (const command of [...profile.freeze, ...profile.stopAll, ...(member?.databases.nb.restart ?? [])])
      expect(command[1]).toBe("--context=lab");
    // Without --site, a file about another cluster gives way.
    const terminal = fakeTerminal({ environment: { ...environment, XDG_CONFIG_HOME: folder } });
    await ovnha("init", inside("ovnha/site.yaml"), "--context", "prod");
    expect((await resolveSite({ context: "prod" }, terminal)).path).toBe(inside("ovnha/site.yaml"));
    expect((await resolveSite({ context: "lab" }, terminal)).source).toBe("Kube-OVN in kube-system of lab");
  });
});
