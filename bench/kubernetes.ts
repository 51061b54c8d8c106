/** `ovnha status` on the real Kubernetes of the lab, for an operator who has only a kubeconfig. */
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { type KubernetesLab, startKubernetes } from "@ovnha/testkit/kubernetes";
import { median, type Row, verdict } from "./support/table.ts";

const ROUNDS = 11;
const BUSY_RUNS = 20;
/** Runs its arguments, and prints the microseconds that they took. The way into the operator's machine does not count. */
const TIMED = 'start=$(date +%s%N); "$@" >/dev/null || exit; echo $(( ($(date +%s%N) - start) / 1000 ))';
const EXEC_EACH =
  'for pod; do kubectl exec --namespace=kube-system "$pod" --container=ovn-central -- true & done; wait';

export async function run(): Promise<Row[]> {
  await using lab = await startKubernetes();
  await lab.operator.must("init", "site.yaml");
  const pods = (await lab.kubectl("get", "pods", "--selector=app=ovn-central", "--output=name")).trim().split("\n");
  const commands = [
    ["sh", "-c", EXEC_EACH, "sh", ...pods.map((pod) => pod.replace("pod/", ""))],
    ["ovnha", "status"],
    ["ovnha", "status", "--site", `${lab.operator.home}/site.yaml`],
  ];
  const times = commands.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round++)
    for (const [index, command] of commands.entries())
      times[index]?.push(Number(await lab.operator.machine.run("sh", "-c", TIMED, "sh", ...command)) / 1_000);
  const [theirs = 0, found = 0, described = 0] = times.map(median);
  const row = (promise: string, ours: number): Row => ({
    promise,
    rival: "kubectl exec in each pod, side by side",
    ours: `${ours.toFixed(0)} ms`,
    theirs: `${theirs.toFixed(0)} ms`,
    ratio: (ours / theirs).toFixed(2),
    bar: "≤ 3",
    verdict: verdict(ours <= 3 * theirs),
  });
  return [
    row("ovnha status with a kubeconfig alone", found),
    row("ovnha status with a site file", described),
    await busy(lab),
  ];
}

async function busy(lab: KubernetesLab): Promise<Row> {
  // Each loop ends with this process, because it checks that its parent is still there.
  const loops = Array.from({ length: availableParallelism() }, () =>
    spawn("sh", ["-c", "while kill -0 $PPID; do :; done"], { stdio: "ignore" }),
  );
  let wrong = 0;
  try {
    for (let count = 0; count < BUSY_RUNS; count++) {
      const { code, output } = await lab.operator.ovnha([count % 2 === 0 ? "status" : "doctor", "--json"]);
      if (code !== 0 || !/"findings": ?\[\]/.test(output) || /"findings": ?\[[^\]]/.test(output)) wrong++;
    }
  } finally {
    for (const loop of loops) loop.kill();
  }
  return {
    promise: "status and doctor of a healthy cluster, all cores busy",
    rival: "—",
    ours: `findings in ${wrong} of ${BUSY_RUNS} runs`,
    theirs: "",
    ratio: "",
    bar: "in none",
    verdict: verdict(wrong === 0),
  };
}
