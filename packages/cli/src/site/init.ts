/** `ovnha init`: writes the site file from one member, which knows the others. */
import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { replaceFile } from "@ovnha/client/util/edge/files";
import { ClusterError, findKubeOvn, siteHere } from "@ovnha/cluster";
import { type DiscoveredSite, discoverSite, siteFiles } from "@ovnha/cluster/internal";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { type KubernetesFlags, placeIn } from "./kubernetes.ts";
import { orKubeOvn, quoted } from "./site.ts";

type Flags = KubernetesFlags & {
  readonly ssh?: string;
  readonly pod?: string;
  readonly control?: string;
  readonly nb?: string;
  readonly sb?: string;
  readonly print?: boolean;
  readonly force?: boolean;
  readonly json?: boolean;
};

const HELP = `
Examples:
  ovnha init                              on a member, or with a kubeconfig
  ovnha init --ssh root@10.0.0.1
  ovnha init --context prod               Kube-OVN in this kubeconfig context
  ovnha init --pod openstack/ovn-ovsdb-nb-0`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[file]", "default: $OVNHA_SITE, or ~/.config/ovnha/site.yaml")
    .option("--ssh <user@host>", "discover the cluster from this member, over SSH")
    .option("--pod <namespace/pod>", "discover the cluster from this pod")
    .option("--control <socket>", "the member's control socket, if not at a default path")
    .option("--nb <remotes>", "Northbound addresses, if you have no shell access")
    .option("--sb <remotes>", "Southbound addresses, if you have no shell access")
    .option("--print", "print the site file instead of writing it")
    .option("--force", "overwrite an existing site file")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (given: string | undefined, flags: Flags) => {
      const [usual = "site.yaml"] = siteFiles(terminal.environment);
      const path = resolve(given ?? usual);
      if (existsSync(path) && flags.print !== true && flags.force !== true)
        throw new UsageError(`${path} already exists. Add --force to overwrite it, or choose another path.`);
      const { text, missing } = await discover(flags, terminal);
      end(EXIT.good);
      if (flags.print !== true) await writeSite(path, text);
      if (flags.json === true)
        return printJson(terminal, { path: flags.print === true ? undefined : path, site: text, missing });
      if (flags.print === true) return terminal.out(text);
      const { bold } = colours(terminal);
      print(terminal, `Written: ${bold(path)}\n`);
      if (missing.length > 0)
        print(
          terminal,
          `Some settings could not be detected. To complete the site file:\n${missing.map((line) => `  - ${line}\n`).join("")}`,
        );
      const site = given === undefined ? "" : ` --site ${quoted(path)}`;
      terminal.out(`\nWhat to do next:\n  ovnha status${site}\n`);
      terminal.out(`To see what is not protected yet:\n  ovnha doctor${site}\n`);
    });
}

/** Servers on this machine come before the kubeconfig, unless an option of Kubernetes is given. */
async function discover(flags: Flags, terminal: Terminal): Promise<DiscoveredSite> {
  const { ssh, pod, control, nb, sb } = flags;
  const { environment, signal } = terminal;
  const at = placeIn(flags);
  const isBare = (ssh ?? pod ?? control ?? nb ?? sb) === undefined;
  if (at !== undefined && !isBare && pod === undefined)
    throw new UsageError(
      "--context, --namespace and --kubeconfig select a Kubernetes cluster. Use them alone or with --pod.",
    );
  const inKubernetes = isBare && at !== undefined ? await findKubeOvn(at, { environment, signal }) : undefined;
  if (inKubernetes !== undefined) return inKubernetes;
  try {
    return await discoverSite({ ssh, pod, control, nb, sb, ...at }, { signal });
  } catch (error) {
    const hasServers = await siteHere().then(Boolean, () => false);
    if (!isBare || hasServers || !(error instanceof ClusterError)) throw error;
    return orKubeOvn(error, terminal);
  }
}

/** Only its owner can write the file, because it can name commands. An existing file is replaced as a whole. */
async function writeSite(path: string, text: string): Promise<void> {
  const target = existsSync(path) ? realpathSync(path) : path;
  try {
    mkdirSync(dirname(target), { recursive: true, mode: 0o755 });
    await replaceFile(target, text, { mode: 0o640, ignoresUmask: true });
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${(error as Error).message}. Choose another path.`);
  }
}
