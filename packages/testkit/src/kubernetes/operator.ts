/** An operator's machine. It has kubectl and a kubeconfig, and reaches the API server but no node. */
import { copyFileSync, mkdirSync, rmSync } from "node:fs";
import type { Hub, Ran } from "../lab/hub.ts";
import { textOf } from "../processes.ts";
import { followSteps, type Step } from "../lab/operator.ts";
import { LAB, Machine } from "./machine.ts";

const LIMIT_S = 900;

export type Counted = Ran & {
  /** The arguments of each kubectl process that ran meanwhile, cut to 200 characters. */
  readonly kubectlCalls: readonly string[];
};

export class Operator {
  readonly machine: Machine;
  /** The home folder, as commands on the machine see it. */
  readonly home: string;
  /** More environment variables for `ovnha`, as NAME=value. */
  variables: readonly string[] = [];
  readonly #hub: Hub;
  readonly #report: (text: string) => void;

  constructor(hub: Hub, name: string, number: number, report: (text: string) => void) {
    this.machine = new Machine(hub, "operator", name, number);
    this.home = `${LAB}/${name}/home`;
    this.#hub = hub;
    this.#report = report;
  }

  /** Leaves nothing in the home folder but the kubeconfig. */
  forget(): void {
    rmSync(this.machine.path("home"), { recursive: true, force: true });
    mkdirSync(this.machine.path("home/.kube"), { recursive: true });
    copyFileSync(`${this.#hub.folder}/pki/outside.conf`, this.machine.path("home/.kube/config"));
  }

  /** Runs the `ovnha` of this working tree. `onStep` is called when it reports the start of a step. */
  async ovnha(args: readonly string[], onStep?: (step: Step) => void, limitS: number = LIMIT_S): Promise<Counted> {
    await this.machine.powerOn();
    this.#report(`${this.machine.name}$ ovnha ${args.join(" ")}`);
    const earlier = this.#calls().length;
    const child = this.machine.start(["env", "-C", this.home, ...this.variables, "ovnha", ...args], limitS);
    const ran = await followSteps(child, this.#report, onStep);
    const kubectlCalls = this.#calls().slice(earlier);
    const time = `${(ran.ms / 1_000).toFixed(1)} s`;
    this.#report(`  [exit code ${ran.code ?? "none"}, ${time}, ${kubectlCalls.length} kubectl processes]`);
    return { ...ran, kubectlCalls };
  }

  /** Runs `ovnha`, and throws unless its exit code is 0. */
  async must(...args: readonly string[]): Promise<Counted> {
    const ran = await this.ovnha(args);
    if (ran.code !== 0) throw new Error(`ovnha ${args.join(" ")} ended with exit code ${ran.code}:\n${ran.output}`);
    return ran;
  }

  #calls(): string[] {
    return textOf(`${this.#hub.folder}/log/kubectl-calls`).split("\n").slice(0, -1);
  }
}
