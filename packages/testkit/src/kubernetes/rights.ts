/** An operator with too few rights is told which are missing, before anything is changed. */
import { readFileSync, writeFileSync } from "node:fs";
import { RECOVER } from "../lab/interruptions.ts";
import { foundingStory } from "./damage.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const USER = "limited";
const rule = (group: string, resources: readonly string[], verbs: readonly string[]): object => ({
  apiGroups: [group],
  resources,
  verbs,
});

/** The rows of the table in docs/operate/kubernetes.md. */
const FIND = [rule("apps", ["deployments", "statefulsets", "daemonsets"], ["get"]), rule("", ["pods"], ["list"])];
const EXEC = rule("", ["pods/exec"], ["create"]);
const OBSERVE = [...FIND, rule("", ["pods"], ["get"]), EXEC];
const JOBS = rule("batch", ["jobs"], ["create", "delete"]);
const REPAIR = [...OBSERVE, JOBS, rule("", ["pods"], ["create", "delete"])];

export const RIGHTS: Trial = {
  about: "three roles lack a right, and ovnha names it; the documented rights then repair the founding story",
  holdsRefill: true,
  async act(lab, oracle) {
    await lab.operator.must("backup", "take", "--into", "backups");
    await lab.kubectl("create", "role", USER, "--verb=list", "--resource=pods");
    await lab.kubectl("create", "rolebinding", USER, `--role=${USER}`, `--user=${USER}`);
    await lab.kubectl("create", "clusterrole", USER, "--verb=list", "--resource=nodes");
    await lab.kubectl("create", "clusterrolebinding", USER, `--clusterrole=${USER}`, `--user=${USER}`);
    const path = lab.operator.machine.path("home/.kube/config");
    const config = JSON.parse(readFileSync(path, "utf8"));
    config.users[0].user.as = USER;
    writeFileSync(path, JSON.stringify(config));

    await mustRefuse(lab, [...FIND, EXEC], ["status"], /get pods/, /ovnha recover/);
    const restore = ["restore", "backups", "--yes", "--accept", "still-alive"];
    const noDelete = [...OBSERVE, JOBS, rule("", ["pods"], ["create"])];
    await mustRefuse(lab, noDelete, restore, /\[pods\], verbs: \[delete\]/, /\[1\/\d+\]/);
    const complaints = await oracle.judge();
    if (complaints.length > 0) throw new Error(`after the refused restore: ${complaints.join("; ")}`);

    await foundingStory(lab);
    oracle.before();
    await mustRefuse(
      lab,
      OBSERVE,
      RECOVER,
      /resources: \[jobs\], verbs: \[create, delete\]/,
      /--stopped|bring (it|the host) back/,
    );
    await grant(lab, REPAIR);
    await lab.operator.must(...RECOVER);
  },
};

function grant(lab: KubernetesLab, rules: readonly object[]): Promise<string> {
  return lab.kubectl("patch", "role", USER, "--type=merge", `--patch=${JSON.stringify({ rules })}`);
}

async function mustRefuse(
  lab: KubernetesLab,
  rules: readonly object[],
  args: readonly string[],
  wanted: RegExp,
  unwanted: RegExp,
): Promise<void> {
  await grant(lab, rules);
  const { code, output } = await lab.operator.ovnha(args);
  if (code === 0 || !wanted.test(output) || unwanted.test(output))
    throw new Error(`ovnha ${args[0]} must fail, and print ${wanted} but not ${unwanted}`);
}
