/** A person with only kubectl follows `ovnha runbook`. */
import { finished } from "../lab/hub.ts";
import { foundingStory } from "./damage.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Trial } from "./trial.ts";

const LIMIT_S = 330;
const SHOWN = 160;

export const RUNBOOK: Trial = {
  about: "the founding story is healed by typing the commands that ovnha runbook prints, one after the other",
  holdsRefill: true,
  damage: foundingStory,
  async act(lab) {
    const { output } = await lab.operator.ovnha(["runbook"]);
    if (!/^Recover$/m.test(output)) throw new Error("the runbook has no recovery");
    let section = "";
    for (const line of output.split("\n")) {
      if (/^\S/.test(line)) section = line;
      // An action is indented like a condition, and has no label.
      const [, action] = /^ {7}(?!needs |until |undo |note )(\S.*)/.exec(line) ?? [];
      if (action === undefined) continue;
      if (!action.startsWith("$ ")) throw new Error(`this cannot be typed: ${action}`);
      const command = action.slice(2);
      // A person repeats a question while the probes restart a member, and a check until the network is back.
      if (/^(Record|Check)/.test(section)) await lab.until(command, () => type(lab, command));
      else if (!(await type(lab, command))) throw new Error(`this has failed: ${command}`);
    }
  },
};

/** Returns whether the command has succeeded. */
async function type(lab: KubernetesLab, command: string): Promise<boolean> {
  const child = lab.operator.machine.start(["bash", "-c", command], LIMIT_S);
  child.stdin.end();
  const { code, output } = await finished(child);
  lab.note(`operator$ ${command.slice(0, SHOWN)}${code === 0 ? "" : `\n${output}  [exit code ${code}]`}`);
  return code === 0;
}
