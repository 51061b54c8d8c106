import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { ClusterError } from "../../src/index.ts";
import { parseSite } from "../../src/site/parse.ts";
import { DATABASE_KEYS, fillCommand, fillCommands, folderOf } from "../../src/site/profile.ts";
import { findProfile, PROFILES } from "../../src/site/profiles.ts";
import { recognizeProfile } from "../../src/site/which-profile.ts";

describe.each(PROFILES.map((profile) => [profile.name, profile] as const))("layout %s", (name, profile) => {
  const isOnVolumes = profile.pods?.statefulSets !== undefined;

  test("is in docs/operate/site.md", () => {
    expect(readFileSync(new URL("../../../../docs/operate/site.md", import.meta.url), "utf8")).toContain(
      `| \`${name}\` |`,
    );
  });

  test("has absolute paths, ports that differ, and a checked folder around each database", () => {
    const { nb, sb } = profile.databases;
    expect(new Set([nb.clientPort, nb.raftPort, sb.clientPort, sb.raftPort]).size).toBe(4);
    for (const key of DATABASE_KEYS) {
      const { file, controlSocket, clientSocket, pidFile, logFile, schema, companions } = profile.databases[key];
      for (const path of [file, controlSocket, clientSocket, pidFile, logFile, schema, ...companions])
        expect(path).toMatch(/^\/[^{}]+$/);
      const rule = profile.directories.find(({ path }) => path === folderOf(file));
      expect(rule).toMatchObject({ persistent: true, required: true });
      if (isOnVolumes) continue;
      expect(profile.directories.find(({ path }) => path === folderOf(pidFile))).toMatchObject({ persistent: false });
    }
  });

  test("knows how its servers are stopped and started, with every value given", () => {
    const values = { ...profile.values, node: "n", replicas: "3" };
    const all = [
      profile.stopAll,
      profile.startAll,
      profile.freeze,
      profile.thaw,
      profile.clients.map(({ command }) => command),
    ];
    const each = DATABASE_KEYS.flatMap((key) => [profile.databases[key].stop, profile.databases[key].start]);
    for (const commands of [...all, ...each])
      expect(fillCommands(commands, values).flat().join("")).not.toMatch(/\{[a-zA-Z]*\}/);
    for (const commands of each) expect(commands.length === 0).toBe(isOnVolumes);
    if (profile.control === "together")
      expect([profile.stopAll.length > 0, profile.startAll.length > 0]).toEqual([true, true]);
  });
});

test("a value is one argument, whatever it holds", () => {
  const nasty = "a b'$(x)\n{namespace}";
  expect(fillCommand(["kubectl", "--namespace={namespace}"], { namespace: nasty })).toEqual([
    "kubectl",
    `--namespace=${nasty}`,
  ]);
});

test("a value that is missing, and a layout that there is not, are named", () => {
  expect(() => fillCommand(["kubectl", "{toString}"], {})).toThrow(ClusterError);
  expect(() => findProfile("ubuntu")).toThrow(/"ubuntu".*debian, rpm/);
});

test("a platform starts as many pods as the site has members", () => {
  const text = JSON.stringify({ profile: "kube-ovn", members: [..."abcde"].map((name) => ({ name })) });
  expect(parseSite(text, "site.yaml").profile.startAll.flat()).toContain("--replicas=5");
});

test("the commands of a profile use the kubectl, the cluster and the namespace of the pods", () => {
  const pod = { kubectl: "oc", context: "edge", namespace: "net", node: "master1" };
  const text = JSON.stringify({
    profile: "kube-ovn",
    members: [{ name: "a", pod }],
    layout: { thaw: [["kubectl", "own"]] },
  });
  const { profile, members } = parseSite(text, "site.yaml");
  const { stop = [], start = [], restart = [] } = members[0]?.databases.nb ?? {};
  const inNamespace = [
    ...restart,
    ...profile.stopAll,
    ...profile.startAll,
    ...profile.freeze,
    profile.proof?.ping || [],
    profile.clients[0]?.command ?? [],
  ];
  for (const command of [...stop, ...start, ...inNamespace])
    expect(command.slice(0, 2)).toEqual(["oc", "--context=edge"]);
  for (const command of inNamespace) expect(command).toContain("--namespace=net");
  expect(start.flat()).toContain("master1");
  expect(profile.thaw).toEqual([["kubectl", "own"]]);
});

test.each([
  ["{ name: node1 }", /node1 .* such as ovsdbserver-nb-0/],
  ["{ name: ovsdbserver-nb-0, ssh: node1 }", /volume.*remove "ssh"/],
])("a member of a StatefulSet is not %s", (member, message) => {
  expect(() => parseSite(`{ profile: openstack-k8s-operators, members: [${member}] }`, "site.yaml")).toThrow(message);
});

test("a folder has an owner only where the platform fixes it", () => {
  const owned = findProfile("kube-ovn").directories.filter(({ owner }) => owner !== undefined);
  expect(owned.map(({ path }) => path)).toEqual(["/etc/origin/ovn"]);
});

test("a node of ovn-kubernetes has the sockets in the run directory of Open vSwitch", () => {
  const paths = ["/var/run/openvswitch/ovnnb_db.ctl", "/var/lib/openvswitch/ovnnb_db.db"];
  expect(recognizeProfile(PROFILES, new Set(paths))?.profile.name).toBe("ovn-kubernetes");
});
