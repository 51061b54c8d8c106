/** The oracle notices each kind of harm, and the imitation has the behaviours that make plans fail. */
import { readdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { pidOf } from "../../src/kubernetes/agents.ts";
import { canKubernetes, type KubernetesLab, startKubernetes, startOracle } from "../../src/kubernetes.ts";
import { textOf } from "../../src/processes.ts";

/** Without any patience, the oracle would also complain of a healthy ovn-northd. */
const TRANSLATION_MS = 2_000;

describe.skipIf(!canKubernetes())("the Kubernetes lab", () => {
  let lab: KubernetesLab;
  beforeAll(async () => {
    lab = await startKubernetes();
  });
  afterAll(() => lab?.[Symbol.asyncDispose]());

  const remove = (table: string, column: string, value: string): Promise<unknown> =>
    lab.server("master1", "nb").transact([{ op: "delete", table, where: [[column, "==", value]] }]);
  const removePort = async (name: string): Promise<void> => {
    const server = lab.server("master1", "nb");
    const id = (
      await lab.until("the port", async () => (await server.select("Logical_Switch_Port", ["_uuid"], name))[0])
    )["_uuid"];
    await server.transact([
      { op: "mutate", table: "Logical_Switch", where: [], mutations: [["ports", "delete", id ?? ""]] },
    ]);
  };

  test("a healthy site gets no complaint", async () => {
    const oracle = await startOracle(lab);
    oracle.before();
    await lab.moreWrites();
    expect(await oracle.judge()).toEqual([]);
  });

  test("a scheduled backup gets no complaint, but another Job of its CronJob does", async () => {
    const oracle = await startOracle(lab);
    oracle.before();
    await lab.kubectl("create", "cronjob", "ovnha-backup", "--image=lab.invalid/pause:1", "--schedule=* * * * *");
    await lab.until("a scheduled backup", async () => /ovnha-backup-/.test(await lab.kubectl("get", "pods")));
    expect(await oracle.judge()).toEqual([]);

    await lab.kubectl("create", "job", "--from=cronjob/ovnha-backup", "ovnha-backup-extra");
    expect(await oracle.judge(TRANSLATION_MS)).toContainEqual(
      expect.stringMatching(/^left behind: jobs ovnha-backup-extra/),
    );
    await lab.kubectl("delete", "job/ovnha-backup-extra", "cronjob/ovnha-backup", "--cascade=foreground");
  });

  test("an operator reaches the API server and no node, and has neither ssh nor Open vSwitch", async () => {
    const { machine } = lab.operator;
    await machine.powerOn();
    expect(await machine.run("kubectl", "get", "nodes", "--output=name")).toContain("node/master3");
    await expect(machine.run("bash", "-c", "exec 3<>/dev/tcp/10.77.0.11/6641")).rejects.toThrow(/unreachable/);
    expect(await machine.run("bash", "-c", "type -p ssh ovsdb-tool ovs-appctl; true")).toBe("");
  });

  test("the leader checker steals the lock while no ovn-northd is active", async () => {
    const pods = (await lab.kubectl("get", "pods", "--selector=app=ovn-central", "--output=name")).trim().split("\n");
    const tellAll = (command: string): Promise<unknown> =>
      Promise.all(pods.map((pod) => lab.kubectl("exec", pod, "--", "ovn-appctl", "--target=ovn-northd", command)));
    const thefts = (): number =>
      lab.nodes.flatMap((node) => textOf(node.path("var/log/ovn/checker-thefts")).match(/"locked":true/g) ?? []).length;
    await lab.moreWrites(4);
    const earlier = thefts();
    await lab.moreWrites(4);
    expect(thefts()).toBe(earlier);
    await tellAll("pause");
    await lab.until("two thefts", async () => thefts() >= earlier + 2);
    await tellAll("resume");
  });

  test("the controller creates the port of a new pod, recreates it, and deletes it with the pod", async () => {
    const server = lab.server("master1", "nb");
    const [name = ""] = await lab.pods.create("short-lived", 1);
    await removePort(name);
    await lab.pods.untilOn(server);
    await lab.pods.delete([name]);
    await lab.until("the port to go", async () => (await server.select("Logical_Switch_Port", [], name)).length === 0);
    await lab.moreWrites(2);
  });

  test.each<[string, () => unknown, RegExp]>([
    ["a lost row", () => remove("DHCP_Options", "cidr", "10.0.1.0/24"), /lacks rows: DHCP_Options/],
    ["a lost handmade row", () => remove("Address_Set", "name", "handmade_1"), /lacks rows: Address_Set/],
    [
      "a lost write",
      async () => {
        const old = lab.acknowledged();
        await lab.moreWrites();
        await removePort(lab.acknowledged().find((name) => !old.includes(name)) ?? "");
      },
      /lacks acknowledged writes/,
    ],
    [
      "a binding that ovn-northd has recreated",
      () =>
        lab
          .server("master1", "sb")
          .transact([{ op: "delete", table: "Port_Binding", where: [["logical_port", "==", "home-port2"]] }]),
      /bindings were erased, such as Port_Binding home-port2; 1 are back with new UUIDs/,
    ],
    [
      "a pod without a port",
      () => lab.pods.holdRefill(true).then(() => lab.pods.create("waiting", 1)),
      /lacks the ports of pods: waiting-1/,
    ],
    [
      "a label",
      () => lab.kubectl("label", "node", "master2", "left=1"),
      /left behind: nodes master2: .labels.left = 1/,
    ],
    ["a replica count", () => lab.kubectl("scale", "deploy", "kube-ovn-controller", "--replicas=3"), /replicas = 2/],
    ["a pod", () => lab.kubectl("run", "stray", "--image=lab.invalid/pause:1"), /left behind: pod stray/],
    [
      "a restarted agent",
      () => lab.kubectl("delete", "pod", "--selector=app=ovs", "--field-selector=spec.nodeName=master1"),
      /agents were restarted: ovs-ovn on master1/,
    ],
    [
      "lost flows",
      () =>
        lab.kubectl(
          "exec",
          "daemonset/ovs-ovn",
          "--",
          "ovs-ofctl",
          "--protocols=OpenFlow15",
          "del-flows",
          "br-int",
          "table=8",
        ),
      /lacks flows: table 8 /,
    ],
    [
      "ovn-northd at rest",
      () => Promise.all(lab.nodes.map((node) => node.run("sh", "-c", `kill -STOP ${pidOf(node, /^ovn-northd\0/)}`))),
      /ovn-northd does not translate/,
    ],
    ["an empty CNI folder", () => lab.emptyCniFolder("master3"), /gone or changed: CNI file/],
  ])("the oracle notices %s", async (_title, harm, complaint) => {
    await lab.pods.holdRefill(false);
    await lab.pods.untilOn(lab.server("master1", "sb"));
    const oracle = await startOracle(lab);
    oracle.before();
    await harm();
    const judge = async (): Promise<string> => (await oracle.judge(TRANSLATION_MS)).join("\n");
    await lab.until(`a complaint like ${complaint}`, async () => complaint.test(await judge()));
  });

  test("a header file in a wiped directory keeps the server from starting", async () => {
    const node = lab.node("master3");
    await lab.wipe(node.name);
    const header = {
      cluster_id: (await lab.server("master1", "nb").row())?.cid,
      server_id: "00000000-0000-4000-8000-000000000003",
    };
    writeFileSync(node.path(`${lab.hostFolder}/ovnnb_db.hdr`), JSON.stringify(header));
    await node.powerOn();
    const log = (): Promise<string> => node.run("cat", "/var/log/ovn/ovsdb-server-nb.log");
    await lab.until("the server to fail", async () => /ovnnb_local_config\.db: open failed/.test(await log()));
    expect(readdirSync(node.path(lab.hostFolder))).not.toContain("ovnnb_local_config.db");
  });
});
