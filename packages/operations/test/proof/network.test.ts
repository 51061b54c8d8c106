/** What follows the databases in Kube-OVN, with a kubectl that gives prepared answers. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { localRunner, type Runner, type RunResult } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { describe, expect, it } from "vitest";
import { type ProofOptions, proofSteps } from "../../src/steps/proof.ts";
import { resetSteps } from "../../src/northd/resets.ts";
import { hasty, runSteps } from "../support/proof.ts";

const ALL = ["a", "b"];
const ONLY_A = { members: { nb: ["a"], sb: ["a"] } };

function scene(
  { resetClients = true, ...options }: Partial<ProofOptions> & { resetClients?: boolean } = {},
  layout: object = {},
) {
  const members = ALL.map((name) => ({ name, ssh: name }));
  const site = parseSite(
    JSON.stringify({ profile: "kube-ovn", values: { joinGateway: "10.9.0.1" }, members, layout }),
    "site.yaml",
  );
  const steps = [
    ...(["ovn-northd", "others"] as const).flatMap((whom) =>
      resetSteps(site, { members: ALL, runs: resetClients }, whom),
    ),
    ...proofSteps(site, { members: { nb: ALL, sb: ALL }, ...options }),
  ];
  const run = (id: string, answer: Partial<RunResult> = {}) => {
    const here: Runner = {
      name: "here",
      run: async () => ({ exitCode: 0, stdout: "", stderr: "", ...answer }) as RunResult,
    };
    return runSteps(site, hasty(steps, id), { runners: { here, a: localRunner(), b: localRunner() } });
  };
  return { ids: steps.map(({ id }) => id), run };
}

function pods(...all: readonly (readonly [node: string | undefined, ready: string])[]): Partial<RunResult> {
  const items = all.map(([nodeName, status]) => ({
    metadata: { name: `pod-${nodeName}` },
    spec: { nodeName },
    status: { phase: "Running", conditions: [{ type: "Ready", status }] },
  }));
  return { stdout: JSON.stringify({ items }) };
}

describe("the proof in Kube-OVN", () => {
  const CENTRAL = "prove.pods.app=ovn-central";

  it("repairs before it waits, and waits for nothing that needs a database that is not proved", () => {
    expect(scene().ids).toEqual([
      "reset",
      "prove.nb",
      "prove.sb",
      "refill",
      "prove.northd",
      CENTRAL,
      "prove.pods.app=kube-ovn-controller",
      "prove.ping",
    ]);
    expect(scene({ members: { sb: ALL } }).ids).toEqual(["reset", "prove.sb", "refill"]);
    expect(scene({}, { clients: [], proof: { cni: false, pods: [], ping: false } }).ids).toEqual([
      "prove.nb",
      "prove.sb",
      "prove.northd",
    ]);
  });

  it("prints a reset that was not agreed to, or that failed", async () => {
    const command = "\n  kubectl rollout restart daemonset ovs-ovn --namespace=kube-system";
    const declined = scene({ resetClients: false });
    expect(declined.ids).not.toContain("reset");
    expect((await declined.run("clients")).notes).toEqual([expect.stringContaining(command)]);
    expect((await scene().run("reset")).notes).toEqual(["ovs-ovn: reset"]);
    expect((await scene().run("reset", { exitCode: 1 })).notes).toEqual([expect.stringContaining(command)]);
  });

  it("needs every pod, except those of absent nodes", async () => {
    const some = pods(["a", "True"], ["b", "False"], [undefined, "False"]);
    expect(await scene().run(CENTRAL, some)).toMatchObject({ reason: expect.stringMatching(/: pod-b\b/) });
    expect(await scene().run(CENTRAL, pods())).toMatchObject({ outcome: "stopped" });
    expect((await scene(ONLY_A).run(CENTRAL, some)).notes).toEqual(["pods app=ovn-central: 1 ready"]);
  });

  it("fails with the ping", async () => {
    expect(await scene().run("prove.ping", { exitCode: 1, stdout: "100% packet loss\n" })).toMatchObject({
      reason: expect.stringMatching(/10\.9\.0\.1 .*100% packet loss/),
    });
  });

  it.each([
    [undefined, "template"],
    ["01.conflist", "own"],
    ["10-other.conf", "own"],
  ])("refills only an empty folder: %s", async (there, content) => {
    const folder = join(temporaryFolder(), "net.d");
    const cni = { file: join(folder, "01.conflist"), template: `${folder}.template` };
    mkdirSync(folder);
    writeFileSync(cni.template, "template");
    if (there !== undefined) writeFileSync(join(folder, there), "own");
    await scene(ONLY_A, { proof: { cni } }).run("refill");
    expect(readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"))).toEqual([content]);
  });
});
