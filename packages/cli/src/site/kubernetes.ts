/** The options that kubectl has too. Every command takes them, before or after its name. */
import { resolve } from "node:path";
import type { Command } from "commander";

export type KubernetesFlags = {
  readonly context?: string | undefined;
  readonly namespace?: string | undefined;
  readonly kubeconfig?: string | undefined;
};

const TAKE_VALUES = ["--context", "--namespace", "-n", "--kubeconfig"];

/** Adds the options to the program, and passes them on to the flags of the command that runs. */
export function addKubernetesOptions(program: Command): void {
  program
    .option("--context <name>", "Kubernetes: the kubeconfig context to use")
    .option("-n, --namespace <name>", "Kubernetes: the namespace of the databases")
    .option("--kubeconfig <file>", "Kubernetes: default $KUBECONFIG, or ~/.kube/config")
    .hook("preAction", (_program, command) => {
      for (const [name, value] of Object.entries(program.opts())) {
        // An empty variable in a script must not select the current cluster.
        if (value === "") program.error(`error: --${name} is empty. Specify a value, or omit the option.`);
        command.setOptionValue(name, value);
      }
    });
}

/** Returns the arguments without the values of these options, so that none is taken for the name of a command. */
export function withoutKubernetesValues(args: readonly string[]): string[] {
  return args.filter((_arg, index) => !TAKE_VALUES.includes(args[index - 1] ?? ""));
}

/** Returns these options alone; undefined if none is given. */
export function placeIn({ context, namespace, kubeconfig }: KubernetesFlags): KubernetesFlags | undefined {
  if ((context ?? namespace ?? kubeconfig) === undefined) return undefined;
  return { context, namespace, kubeconfig: kubeconfig && resolve(kubeconfig) };
}
