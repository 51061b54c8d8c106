/** Runs the commands of "Replace a Kube-OVN master" in docs/operate/maintenance.md. */
import assert from "node:assert/strict";
import { finished, type Ran } from "../lab/hub.ts";
import { commandBlocks } from "../lab/manual.ts";
import type { KubernetesLab } from "./lab.ts";

/** The manual's command blocks, in order. */
const STEPS = ["label", "unlabel", "drain", "delete", "doctor", "upgrade", "verify"] as const;
const LIMIT_S = 600;

type Step = (typeof STEPS)[number];

export class Replacement {
  readonly oldNode: string;
  readonly #lab: KubernetesLab;
  readonly #variables: readonly string[];

  constructor(lab: KubernetesLab, oldNode: string, newNode: string) {
    this.oldNode = oldNode;
    this.#lab = lab;
    this.#variables = [`OLD=${oldNode}`, `NEW=${newNode}`, "VERSION=0.0.0"];
    lab.note(`${newNode} replaces ${oldNode}`);
  }

  /** Runs a step on the operator's machine, up to the first command that fails. */
  async run(step: Step): Promise<Ran> {
    const blocks = commandBlocks("operate/maintenance.md", "Replace a Kube-OVN master");
    assert.equal(blocks.length, STEPS.length, "the manual has other steps than the trial");
    const script = blocks[STEPS.indexOf(step)]?.join("\n") ?? "";
    const { machine, home } = this.#lab.operator;
    this.#lab.note(`operator$ ${script}`);
    const ran = await finished(machine.start(["env", "-C", home, ...this.#variables, "sh", "-ec", script], LIMIT_S));
    this.#lab.note(`${ran.output}  [exit code ${ran.code}]`);
    return ran;
  }

  /** Runs steps, and throws if one fails. */
  async must(...steps: readonly Step[]): Promise<void> {
    for (const step of steps) assert.equal((await this.run(step)).code, 0, `the step "${step}" has failed`);
  }
}
