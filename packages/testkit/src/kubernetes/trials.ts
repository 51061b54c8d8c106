/** Situations of Kube-OVN, and what an operator with only a kubeconfig does in each. A new trial is one entry. */
import { RECOVER, TAKE_OVER_MS } from "../lab/interruptions.ts";
import { mustBeRefused, names, reportOf } from "../lab/json-report.ts";
import type { Step } from "../lab/operator.ts";
import { recordsBelow } from "../lab/oracle/evidence.ts";
import { hashOf } from "../lab/pairs/cases.ts";
import { DATABASES } from "../lab/server.ts";
import { pace } from "../pace.ts";
import { ADMISSION } from "./admission.ts";
import { BARE_METAL } from "./bare-metal.ts";
import { ALL_WIPED } from "./all-wiped.ts";
import { CHART } from "./chart.ts";
import { foundingStory, powerCut, reinstall } from "./damage.ts";
import { DEPLOYED } from "./deployed.ts";
import { EMPTY_FILES, NOTHING_LEFT } from "./empty-files.ts";
import { HELD, mustShow } from "./held.ts";
import { installKeeper } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import { LEADER_CHECKER } from "./leader-checker.ts";
import { DISK_GUARD, GUARD_AFTER_SPLIT } from "./disk-guard.ts";
import { MASS_DELETION } from "./mass-deletion.ts";
import { NEW_CLUSTER } from "./new-cluster.ts";
import { OPENSTACK_HELM } from "./openstack-helm.ts";
import type { Oracle } from "./oracle.ts";
import { KEEPER_MOVES } from "./keeper-moves.ts";
import { KEEPER_REBOOTS_FIRST, KEEPER_RESTORES } from "./keeper-restores.ts";
import { OFFSITE } from "./offsite.ts";
import { NEW_FIRST_MASTER, REPLACE_MASTERS } from "./replace-masters.ts";
import { ONE_MASTER } from "./one-master.ts";
import { REFILL } from "./refill.ts";
import { RESCUE } from "./rescue.ts";
import { RESTORE_COPY } from "./restore-copy.ts";
import { RIGHTS } from "./rights.ts";
import { RUNBOOK } from "./runbook.ts";
import { inOrder, siteText, writeSite } from "./site-file.ts";
import { KEEPER_FENCES } from "./split-brain.ts";
import { STOP_HOOK } from "./stop-hook.ts";
import type { Trial } from "./trial.ts";
import { VARIANTS, type Variant } from "./variants.ts";

/** The most kubectl processes that a command may start on a healthy site. */
const KUBECTL_MAX = [
  [["status"], 6],
  [["gate"], 30],
  [["restart", "--yes"], 150],
] as const;
const ORDERS = ["123", "132", "213", "231", "312", "321"];
const KILLS = [1, 2, 3, 4];
/** The keeper waits for several rounds before it acts, and the kubelet for several probes. */
const KEEPER_MS = 420_000;
const AWAY_LIMIT_S = 3_600;

export const TRIALS: Readonly<Record<string, Trial>> = {
  founding: {
    about:
      "a power cut wipes master1 and master2, the controller refills their new cluster, and the CNI folders are empty",
    damage: foundingStory,
    async act(lab) {
      mustBeRefused(await lab.operator.ovnha([...RECOVER, "--json"]), "SECOND_CLUSTER", "second-cluster");
      await lab.pods.create("outage", 10);
      await lab.operator.must(...RECOVER, "--accept", "second-cluster");
    },
  },
  healthy: { about: "nothing is wrong, and recover changes nothing" },
  counts: {
    about: "status, gate and restart start few kubectl processes",
    async act(lab) {
      const wrong: string[] = [];
      for (const [args, most] of KUBECTL_MAX) {
        const { length } = (await lab.operator.must(...args)).kubectlCalls;
        if (length === 0 || length > most)
          wrong.push(`${args[0]} started ${length} kubectl processes, not 1 to ${most}`);
      }
      if (wrong.length > 0) throw new Error(wrong.join("; "));
    },
  },
  backup: { about: "a backup is taken on a machine that reaches only the API server", act: backUp },
  undelete: {
    about: "a deleted row comes back from a pod's log, and then Northbound goes back to a moment before another write",
    async act(lab, oracle) {
      const server = lab.server("master1", "nb");
      const has = async (name: string): Promise<boolean> =>
        (await server.select("Address_Set", ["name"], name)).length > 0;
      await server.transact([{ op: "insert", table: "Address_Set", row: { name: "mistake" } }]);
      await server.transact([{ op: "delete", table: "Address_Set", where: [["name", "==", "mistake"]] }]);
      await lab.operator.must("undelete", "Address_Set", "mistake", "--yes");
      const [saved, at] = [new Set(lab.acknowledged()), new Date().toISOString()];
      await lab.moreWrites();
      await server.transact([{ op: "insert", table: "Address_Set", row: { name: "later" } }]);
      await lab.operator.must("restore", "--at", at, "--work", "at", "--yes", "--accept", "still-alive");
      oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
      if (!(await has("mistake")) || (await has("later")))
        throw new Error("Northbound is not as it was at that moment");
    },
  },
  "one-master": ONE_MASTER,
  "empty-files": EMPTY_FILES,
  "nothing-left": NOTHING_LEFT,
  "mass-deletion": MASS_DELETION,
  "first-wiped": { about: "master1 comes back with an empty folder", damage: (lab) => reinstall(lab, "master1") },
  "last-wiped": { about: "master3 comes back with an empty folder", damage: (lab) => reinstall(lab, "master3") },
  replace: {
    about: "a healthy member is replaced",
    async act(lab) {
      const server = lab.server("master1", "nb");
      const old = (await server.row())?.sid;
      await lab.operator.must("replace", "master1", "--yes", "--accept", "still-alive");
      if ((await server.row())?.sid === old) throw new Error("master1 still has its old server id");
    },
  },
  "waiting-master": {
    about:
      "a new node has the master label but is not in NODE_IPS; restart refuses, and replace keeps the replica off it",
    // No other trial may use a lab whose nodes have changed.
    install: async () => {},
    async act(lab, oracle) {
      await lab.addNode("master4");
      await lab.kubectl("wait", "node/master4", "--for=condition=Ready", "--timeout=200s");
      await lab.kubectl("label", "node", "master4", "kube-ovn/role=master");
      const { code, output } = await lab.operator.ovnha(["restart", "--yes"]);
      if (code === 0 || !output.includes("CANNOT_COME_BACK")) throw new Error("ovnha restart was not refused");
      await lab.operator.must("replace", "master2", "--yes", "--accept", "still-alive");
      await lab.removeNode("master4");
      await lab.kubectl("delete", "node", "master4");
      await oracle.acceptUpgrade();
    },
  },
  unlabelled: {
    about:
      "master2 keeps its pod without the master label; replace and restore refuse to stop it until the label is back",
    async act(lab) {
      const replace = ["replace", "master2", "--yes", "--accept", "still-alive"];
      await backUp(lab);
      await lab.kubectl("label", "node", "master2", "kube-ovn/role-");
      for (const args of [replace, ["restore", "backups", "--yes", "--accept", "still-alive"]])
        mustBeRefused(await lab.operator.ovnha([...args, "--json"]), "CANNOT_START", "master2");
      await lab.kubectl("label", "node", "master2", "kube-ovn/role=master");
      await lab.operator.must(...replace);
    },
  },
  "node-off": {
    about: "after a power cut master1 is wiped and master2 stays off; later it returns with its old files",
    holdsRefill: true,
    async damage(lab) {
      await powerCut(lab, ["master1"], ["master2"]);
      await lab.kubectl("wait", "node/master2", "--for=condition=Ready=Unknown", "--timeout=200s");
    },
    async act(lab, oracle) {
      mustShow((await lab.operator.ovnha(["doctor"])).output, /ovnha recover --stopped master2/);
      const ran = await lab.operator.ovnha([...RECOVER, "--stopped", "master2", "--json"]);
      if (ran.code !== 1 || !names(reportOf(ran).plan?.questions, "master2"))
        throw new Error(
          `ovnha recover ended with exit code ${ran.code}, and must leave master2 to the operator with 1`,
        );
      await mustBeHealthy(oracle, "while master2 is off");
      await lab.node("master2").powerOn();
      await lab.kubectl("wait", "node/master2", "--for=condition=Ready", "--timeout=200s");
      const { nextStep } = reportOf(await lab.operator.ovnha(["doctor", "--json"]));
      if (nextStep?.state === "refused" || !names(nextStep?.actions, "master2"))
        throw new Error("doctor does not offer to repair master2");
      await lab.operator.must(...RECOVER);
    },
  },
  ...Object.fromEntries(
    ORDERS.map((order): [string, Trial] => [
      `restore-${order}`,
      {
        about: `a backup is restored, and that is undone; the site file has the masters in the order ${order}`,
        act: (lab, oracle) =>
          restoreAndUndo(
            lab,
            oracle,
            [...order].map((number) => `master${number}`),
          ),
      },
    ]),
  ),
  "hosted-changes": {
    about: "a hosted control plane is restarted, a member is replaced, and a backup is restored and that undone",
    variants: ["hosted"],
    async act(lab, oracle) {
      await lab.operator.must("restart", "--yes");
      await lab.operator.must("replace", "ovn-central-0", "--yes", "--accept", "still-alive");
      await mustBeHealthy(oracle, "after the replacement");
      await restoreAndUndo(lab, oracle, ["ovn-central-2", "ovn-central-0", "ovn-central-1"]);
    },
  },
  "api-away": {
    about: "the API server is away for 60 s at each step of a restore in turn, and the same command finishes",
    act: restoreWithoutApi,
  },
  "restore-copy": RESTORE_COPY,
  rights: RIGHTS,
  "stop-hook": STOP_HOOK,
  "openstack-helm": OPENSTACK_HELM,
  held: HELD,
  ...Object.fromEntries(
    KILLS.map((number): [string, Trial] => [
      `killed-${number}`,
      {
        about: `the operator's machine dies in quarter ${number} of the founding story's plan, and a colleague finishes it`,
        holdsRefill: true,
        damage: foundingStory,
        act: (lab) => killAndFinish(lab, number),
      },
    ]),
  ),
  keeper: {
    about: "the keeper, installed as documented, repairs a wiped member without an operator",
    install: (lab) => installKeeper(lab, "master2"),
    damage: (lab) => reinstall(lab, "master3"),
    async act(lab, oracle) {
      const complaints = await oracle.judge(KEEPER_MS);
      lab.note(await lab.kubectl("logs", "deployment/ovnha", "--container=keeper"));
      if (complaints.length > 0) throw new Error("the keeper did not repair master3");
    },
  },
  ...DEPLOYED,
  ...CHART,
  "keeper-rescues": RESCUE,
  "keeper-fences": KEEPER_FENCES,
  "keeper-restores": KEEPER_RESTORES,
  "keeper-reboots-first": KEEPER_REBOOTS_FIRST,
  ...KEEPER_MOVES,
  ...REFILL,
  ...NEW_CLUSTER,
  "disk-guard": DISK_GUARD,
  "disk-guard-split": GUARD_AFTER_SPLIT,
  "replace-masters": REPLACE_MASTERS,
  "new-first-master": NEW_FIRST_MASTER,
  offsite: OFFSITE,
  runbook: RUNBOOK,
  ...LEADER_CHECKER,
  admission: ADMISSION,
  "bare-metal": BARE_METAL,
  "all-wiped": ALL_WIPED,
  ...Object.fromEntries(
    // The leader checker of v1.15.10 deletes a newly bootstrapped cluster of two, and a single master has no survivor. Those
    // variants have their own trials.
    (Object.keys(VARIANTS) as Variant[])
      .filter((name) => name !== "v1.15.10" && name !== "single")
      .map((name): [string, Trial] => [
        name,
        {
          about: `a backup, and then the founding story, with ${VARIANTS[name].about}`,
          holdsRefill: true,
          variants: [name],
          async damage(lab) {
            await backUp(lab);
            lab.operator.forget();
            await foundingStory(lab);
          },
        },
      ]),
  ),
};

async function mustBeHealthy(oracle: Oracle, when: string): Promise<void> {
  const complaints = await oracle.judge();
  if (complaints.length > 0) throw new Error(`${when}: ${complaints.join("; ")}`);
}

/** Takes a backup into the operator's folder "backups". Returns the acknowledged writes that it must have, and has. */
async function backUp(lab: KubernetesLab): Promise<Set<string>> {
  const acknowledged = lab.acknowledged();
  await lab.operator.must("backup", "take", "--into", "backups");
  const folder = lab.operator.machine.path("home/backups");
  if (!recordsBelow(folder, DATABASES.nb.name).includes(`"${acknowledged.sort(byTime).at(-1)}"`))
    throw new Error("the backup lacks the last acknowledged write");
  if (!recordsBelow(folder, DATABASES.sb.name).includes('"node-master1"'))
    throw new Error("the backup lacks Southbound");
  return new Set(acknowledged);
}

function byTime(a: string, b: string): number {
  return (a.split("-")[2] ?? "").localeCompare(b.split("-")[2] ?? "");
}

async function restoreAndUndo(lab: KubernetesLab, oracle: Oracle, order: readonly string[]): Promise<void> {
  writeSite(lab, inOrder(await siteText(lab), order));
  const saved = await backUp(lab);
  const name = `later_${lab.acknowledged().length}`;
  await lab.server("master1", "nb").transact([{ op: "insert", table: "Address_Set", row: { name } }]);
  const hasLaterRow = async (): Promise<boolean> =>
    (await lab.server("master1", "nb").select("Address_Set", ["name"], name)).length > 0;
  await lab.moreWrites();

  const beforeRestore = lab.acknowledged();
  await lab.operator.must("restore", "backups", "--work", "work", "--yes", "--accept", "still-alive");
  oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
  await mustBeHealthy(oracle, "after the restore");
  if (await hasLaterRow()) throw new Error("a row from after the backup has survived the restore");

  const { output } = await lab.operator.must("restore", "--undo", "work", "--yes", "--accept", "lose-writes");
  if (lab.settings.isHosted) await resetAgents(lab, output);
  oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
  await mustBeHealthy(oracle, "after the undo");
  const ports = (await lab.server("master1", "nb").select("Logical_Switch_Port", ["name"])).map((row) => row["name"]);
  const isBack = beforeRestore.every((each) => saved.has(each) || ports.includes(each));
  if (!isBack || !(await hasLaterRow()))
    throw new Error("the undo has not brought back the rows from after the backup");
}

/** OVNHA_AWAY_SECONDS shortens the absence. A step that begins during one needs no other. */
async function restoreWithoutApi(lab: KubernetesLab, oracle: Oracle): Promise<void> {
  const awayMs = Number(process.env["OVNHA_AWAY_SECONDS"] ?? 60) * 1_000;
  const saved = await backUp(lab);
  const begun = new Set<number>();
  let away: Promise<void> | undefined;
  const onStep = ({ number }: Step): void => {
    if (begun.has(number)) return;
    begun.add(number);
    away ??= lab
      .withoutApi(() => pace(awayMs))
      .then(() => {
        away = undefined;
      });
  };
  const restore = ["restore", "backups", "--work", "work", "--yes", "--accept", "still-alive"];
  const { code, output } = await lab.operator.ovnha(restore, onStep, AWAY_LIMIT_S);
  await away;
  if (code !== 0) throw new Error(`ovnha restore ended with exit code ${code}`);
  if (!output.includes("cannot reach the API server")) throw new Error("ovnha has not said why it waits");
  if (output.includes("the new backup failed")) throw new Error("ovnha has taken no fresh backup");
  oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
}

/** Runs the printed command in the pod of each agent. */
async function resetAgents(lab: KubernetesLab, output: string): Promise<void> {
  const command = /ovn-appctl .*sb-cluster-state-reset/.exec(output)?.[0];
  if (command === undefined) throw new Error("the undo does not say how to reset the agents");
  const pods = await lab.kubectl("get", "pods", "--selector=app=ovs", "--output=name");
  for (const pod of pods.trim().split("\n")) await lab.kubectl("exec", pod, "--", "sh", "-c", command);
}

/** OVNHA_SEED chooses the step within the quarter, and the moment within the step's first two seconds. */
async function killAndFinish(lab: KubernetesLab, quarter: number): Promise<void> {
  const seed = process.env["OVNHA_SEED"] ?? "1";
  const draw = (what: string): number => hashOf(`${seed} ${quarter} ${what}`) / 2 ** 32;
  let killed: Promise<void> | undefined;
  const { code } = await lab.operator.ovnha(RECOVER, ({ number, count }) => {
    if (number / count < (quarter - 1 + draw("step")) / KILLS.length) return;
    killed ??= pace(2_000 * draw("moment")).then(() => lab.operator.machine.powerOff());
  });
  if (killed === undefined) throw new Error(`ovnha recover ended with exit code ${code} before the chosen step`);
  await killed;
  lab.note(`the operator's machine is dead (OVNHA_SEED=${seed})`);
  await pace(TAKE_OVER_MS);
  await lab.colleague.must(...RECOVER);
}
