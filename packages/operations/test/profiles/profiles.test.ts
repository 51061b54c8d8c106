/** Each profile of a platform, from `init` to its commands, against stand-ins for kubectl and ssh with recorded answers. */
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { accessesOf, discoverSite, hostRunners, parseSite } from "@ovnha/cluster/internal";
import { assess, type Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type Site, statusOf } from "@ovnha/cluster/internal/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { placesOf } from "../../src/survey/edge/places.ts";
import { planRestart } from "../../src/index.ts";
import { checkCondition } from "../../src/survey/conditions.ts";
import { gate, PROGRESS } from "../../src/execute/gate/gate.ts";
import { reasonsAtHosts } from "../../src/execute/gate/edge/hosts.ts";
import { serviceActions, type ServiceVerb } from "../../src/plan/site.ts";
import { actionText } from "../../src/plan/text.ts";
import { FAILURES, PLATFORMS, writePlatform } from "./platforms.ts";

const { nb: NB, sb: SB } = DATABASE_NAMES;
const PATIENT = { timeoutMs: 60_000 };

describe.each(PLATFORMS)("$profile", (platform) => {
  const { profile, cluster: [namespace, nodeLabel] = [] } = platform;
  const pod = platform.pod?.("nb", 0);
  const start = pod === undefined ? { ssh: "root@10.0.0.1" } : { pod: `${namespace}/${pod}` };
  const isOnVolumes = pod !== undefined && nodeLabel === undefined;
  let folder: string;
  let site: Site;
  let first: string;
  let healthy: Observation;

  beforeAll(async () => {
    folder = temporaryFolder();
    writePlatform(folder, platform);
    vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
    site = parseSite((await discoverSite(start)).text, "site.yaml");
    first = site.members[0]?.name ?? "";
    healthy = await observe({ members: accessesOf(site), ...PATIENT });
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    removeFolder(folder);
  });

  const mark = (name: string, text = ""): void => {
    writeFileSync(join(folder, name), `${text}\n`);
    onTestFinished(() => rmSync(join(folder, name)));
  };
  /** Asks the first member: why its server does not answer, and whether a plan would take it for stopped. */
  const ask = async (database = NB) => {
    const seen = await observe({ members: accessesOf(site).slice(0, 1), ...PATIENT, databases: [database] });
    const status = seen.databases[0]?.members[0]?.status;
    const { isHeld } = checkCondition({ type: "stopped", database, member: first }, seen, {});
    return { error: status?.ok === false ? status.error.message : undefined, isStopped: isHeld };
  };
  const act = async (verb: ServiceVerb, on = site): Promise<void> => {
    for (const action of serviceActions(on, verb, first, [NB])) {
      if (action.kind !== "run") throw new Error(`${verb} is done by hand`);
      const [program, ...args] = action.command;
      expect(await hostRunners(on)[action.at]?.run(program, args)).toMatchObject({ exitCode: 0, stderr: "" });
    }
  };

  test("is recognized from one member, and all six servers answer at the addresses of the site", () => {
    expect(site.profile.name).toBe(profile);
    expect(assess(healthy, { expected: site.expected }).databases).toMatchObject([{ health: "ok" }, { health: "ok" }]);
    for (const [index, key] of (["nb", "sb"] as const).entries()) {
      const seen = healthy.databases[index]?.members ?? [];
      expect(seen.map(({ server }) => server?.ok)).toEqual([true, true, true]);
      expect(seen.map((member) => statusOf(member)?.address)).toEqual(
        site.members.flatMap(({ addresses }) => addresses[key] ?? []),
      );
    }
  });

  test("lets the gate open for a member, but not for a stranger", () => {
    const against = (member: string, seen = healthy): string[] =>
      gate(seen, { member, expected: site.expected }).reasons.flatMap(({ code }) =>
        PROGRESS.includes(code) ? [] : code,
      );
    expect(against(first)).toEqual([]);
    expect(against("stranger")).toContain("NOT_ASKED");
    // The southbound server that is left out could be on this member.
    const databases = healthy.databases.map((one) =>
      one.database === SB ? { ...one, members: one.members.slice(1) } : one,
    );
    expect(against(first, { ...healthy, databases })).toContain("NOT_ASKED");
  });

  test("reports why it does not get through, and does not take the server for stopped", async () => {
    for (const failure of FAILURES[pod === undefined ? "ssh" : "kubectl"]) {
      writeFileSync(join(folder, "failure"), `${failure}\n`);
      onTestFinished(() => rmSync(join(folder, "failure"), { force: true }));
      const reason = failure.split("\n").at(-1) ?? "";
      expect(await ask()).toEqual({ error: expect.stringContaining(reason), isStopped: false });
      await expect(discoverSite(start)).rejects.toThrow(reason);
    }
  });

  if (profile !== "microovn")
    test("takes the server of a container that does not run for stopped", async () => {
      mark(`at/${pod ?? first}.${platform.containers("nb")[0]}/down`);
      expect(await ask()).toEqual({ error: expect.stringContaining("container"), isStopped: true });
    });

  if (pod !== undefined)
    test("reports a missing pod", async () => {
      mark(`gone.${pod}`);
      expect((await ask()).error).toMatch(isOnVolumes ? /NotFound/ : /no pod with the labels .* on node node1/);
    });

  if (!isOnVolumes)
    test("stops a server so that it stays down, and starts it again", async () => {
      // Pods are stopped only where the files can be reached without them.
      const withHosts: Site = {
        ...site,
        members: site.members.map((member) => ({ ...member, host: { kind: "ssh", host: member.name } })),
      };
      await act("stop", withHosts);
      expect((await ask()).error).toBeDefined();
      if (pod === undefined) expect(await ask(SB)).toEqual({ isStopped: false });
      await act("start", withHosts);
      expect(await ask()).toEqual({ isStopped: false });
    });

  if (profile === "kolla")
    test.each(["start", "restart"] as const)("can %s a server whose unit has used up its starts", async (verb) => {
      await act("stop");
      writeFileSync(join(folder, `at/${first}/start-limit`), "");
      await act(verb);
      expect(await ask()).toEqual({ isStopped: false });
    });

  if (isOnVolumes) {
    test("keeps a member whose pod is missing when the site file is written", async () => {
      mark(`gone.${platform.pod?.("nb", 2)}`);
      expect(parseSite((await discoverSite(start)).text, "site.yaml").members).toEqual(site.members);
    });

    test("leaves a stop to the operator, with a warning", () => {
      const text = expect.stringMatching(/deletes the volumes|leaves the cluster|Do not delete a pod/);
      expect(serviceActions(site, "stop", first, [NB])).toEqual([{ kind: "by hand", text }]);
    });

    test("does not make the gate wait for the pods of a node", async () => {
      expect(await reasonsAtHosts(site, placesOf(site, undefined, undefined), healthy, first)).toEqual([]);
    });
  }

  const hook = (...command: string[]): string =>
    `"lifecycle":${JSON.stringify({ preStop: { exec: { command } } })},"volumeMounts"`;
  if (profile === "openstack-helm")
    test.each([
      ["an emptyDir", "persistentVolumeClaim", "emptyDir", /^ovn-ovsdb-sb-1: .*PersistentVolumeClaim/],
      ["its volume in another folder", "/var/lib/ovn", "/var/lib/ov", /^ovn-ovsdb-sb-1: .*PersistentVolumeClaim/],
      ["an unknown hook", '"volumeMounts"', hook("leave.sh"), /^ovn-ovsdb-sb-1: .* unknown preStop hook/],
      ["the hook of older charts", '"volumeMounts"', hook("/tmp/ovsdb-server.sh", "stop"), /^$/],
      ["the node of another member", "node2", "node3", /^ovn-ovsdb-sb-1, ovn-ovsdb-sb-2: these pods share a node/],
    ])("judges every pod before one is deleted: a pod with %s", async (_, usual, changed, reason) => {
      const file = join(folder, "ovn-ovsdb-sb-1.json");
      const described = readFileSync(file, "utf8");
      onTestFinished(() => writeFileSync(file, described));
      writeFileSync(file, described.replace(usual, changed));
      const reasons = await reasonsAtHosts(site, placesOf(site, undefined, undefined), healthy, first);
      expect(reasons.map(({ text }) => text).join("\n")).toMatch(reason);
    });

  if (profile === "openstack-k8s-operators")
    test("leaves each restart to the operator, and names only the server of that pod", () => {
      const { blockers, steps } = planRestart(site, healthy);
      expect(blockers).toEqual([]);
      expect(steps.map((step) => step.do.map(({ kind }) => kind))).toEqual(Array(6).fill(["by hand"]));
      expect(steps[0]?.do.map(actionText).join()).not.toContain("ovnsb_db");
    });
  else
    test("restarts one member", async () => {
      expect(planRestart(site, healthy).blockers).toEqual([]);
      mark("deleted");
      await act("restart");
      expect(readFileSync(join(folder, "deleted"), "utf8").trim()).toBe(pod ?? "");
      expect(await ask()).toEqual({ isStopped: false });
    });

  if (profile === "kube-ovn")
    test("follows an evicted pod to its successor", async () => {
      const runner = accessesOf(site)[0]?.runner;
      await runner?.run("hostname", []);
      const pods = readFileSync(join(folder, "pods"));
      onTestFinished(() => writeFileSync(join(folder, "pods"), pods));
      const successor = platform.pod?.("nb", 1);
      const described = readFileSync(join(folder, `${successor}.json`), "utf8");
      onTestFinished(() => writeFileSync(join(folder, `${successor}.json`), described));
      writeFileSync(join(folder, `${successor}.json`), described.replace("node2", "node1"));
      mark(`evicted.${pod}`);
      appendFileSync(join(folder, "pods"), `${successor} node1 app=ovn-central\n`);
      expect((await runner?.run("hostname", []))?.stdout).toBe(`${successor}.ovn-central\n`);
    });
});
