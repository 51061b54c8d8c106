/** Decides which cluster a command is about. */
import { ClusterError, findKubeOvn, findSite, readSite, type Site, siteHere, siteOfRemotes } from "@ovnha/cluster";
import { parseSite, withInterconnect } from "@ovnha/cluster/internal";
import { RunnerError } from "@ovnha/runner";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type KubernetesFlags, placeIn } from "./kubernetes.ts";
import type { SiteFlags } from "./options.ts";

type Surroundings = Pick<Terminal, "environment"> & Partial<Pick<Terminal, "signal">>;

/**
 * Returns the site of `--site`, of `--nb` and `--sb`, of the first site file that exists, of this machine's servers, of
 * the variables `OVN_NB_DB` and `OVN_SB_DB`, or of Kube-OVN in the cluster of the kubeconfig, in this order. The options of
 * Kubernetes skip what is not in Kubernetes. `isLocalWork`: the command is about files here, so it needs these options to look there.
 * @throws ClusterError `INVALID_CONFIG` if there is none, or if the site file is not valid
 */
export async function resolveSite(flags: SiteFlags, terminal: Surroundings, isLocalWork = false): Promise<Site> {
  const { site, nb, sb } = flags;
  const { environment } = terminal;
  if (nb !== undefined || sb !== undefined) {
    if (site !== undefined)
      throw new UsageError("--site cannot be combined with --nb or --sb. Use either the site file or the addresses.");
    if (placeIn(flags) !== undefined)
      throw new UsageError(
        "--nb and --sb connect directly, without Kubernetes. Omit --context, --namespace and --kubeconfig.",
      );
    return withTls(withInterconnect(siteOfRemotes(nb, sb), flags.db), [nb, sb], environment);
  }
  const named = await namedSite(flags, terminal);
  if (named !== undefined) return named;
  const [usualNb, usualSb] = [environment["OVN_NB_DB"] || undefined, environment["OVN_SB_DB"] || undefined];
  try {
    return await siteHere();
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== "INVALID_CONFIG") throw error;
    if (usualNb !== undefined || usualSb !== undefined) return siteOfRemotes(usualNb, usualSb);
    if (isLocalWork) throw error;
    return (await orKubeOvn(error, terminal)).site;
  }
}

/** Returns the site of a site file or of the options of Kubernetes; undefined if there is neither. */
export async function namedSite(flags: SiteFlags, { environment, signal }: Surroundings): Promise<Site | undefined> {
  if (flags.site !== undefined) return readSiteFor(flags.site, flags);
  const at = placeIn(flags);
  const found = await findSite(environment);
  if (at === undefined) return found;
  // The default site file is ignored if it describes hosts, or another context, namespace or kubeconfig.
  if (found !== undefined && fits(found, at)) return aimed(found, at);
  return (await findKubeOvn(at, { environment, signal }))?.site;
}

/** Reads a site file, with the options of Kubernetes in place of what it says. */
async function readSiteFor(path: string, flags: KubernetesFlags): Promise<Site> {
  const [site, at] = [await readSite(path), placeIn(flags)];
  if (at === undefined) return site;
  if (fits(site, {})) return aimed(site, at);
  throw new UsageError(`${path} does not describe a Kubernetes cluster. Omit --context, --namespace and --kubeconfig.`);
}

function fits({ members }: Site, at: KubernetesFlags): boolean {
  const pod = members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  // A file that names no context is about the cluster that was current when it was written, which may be any.
  const agrees = (key: keyof KubernetesFlags): boolean => at[key] === undefined || at[key] === pod?.[key];
  return pod !== undefined && agrees("context") && agrees("namespace") && agrees("kubeconfig");
}

function aimed({ text = "", source, path }: Site, at: KubernetesFlags): Site {
  return { ...parseSite(text, source, at), path };
}

/** Looks for Kube-OVN after nothing else was found. @throws `nothing`, with what Kubernetes adds to it */
export async function orKubeOvn(
  nothing: Error,
  { environment, signal }: Surroundings,
): Promise<NonNullable<Awaited<ReturnType<typeof findKubeOvn>>>> {
  const found = await findKubeOvn({}, { environment, signal }).catch((error: unknown) => {
    const isAbsent =
      (error instanceof ClusterError && error.code === "INVALID_CONFIG") ||
      (error instanceof RunnerError && error.code === "NOT_FOUND");
    if (!isAbsent) throw error;
    nothing.message = `${nothing.message.replace(/\.$/, "")}. There is a kubeconfig, but ${error.message}`;
  });
  if (found === undefined) throw nothing;
  return found;
}

/** Client addresses with `ssl:` use the keys and certificates of the site file, if there is one. */
async function withTls(
  site: Site,
  remotes: readonly (string | undefined)[],
  environment: Terminal["environment"],
): Promise<Site> {
  if (!remotes.some((remote) => remote?.includes("ssl:"))) return site;
  const tls = (await findSite(environment))?.tls;
  return tls === undefined ? site : { ...site, tls };
}

/** The options that name the same cluster in a command that is suggested to the user, with a leading space. */
export function siteArguments({ site, nb, sb, context, namespace, kubeconfig }: SiteFlags): string {
  const given = [
    ["--site", site],
    ["--nb", nb],
    ["--sb", sb],
    ["--context", context],
    ["--namespace", namespace],
    ["--kubeconfig", kubeconfig],
  ] as const;
  return given.map(([flag, value]) => (value === undefined ? "" : ` ${flag} ${quoted(value)}`)).join("");
}

/** Returns the options that select a site which the command line did not name, such as the site of a resumed operation. */
export function flagsOfSite({ path, members }: Site): SiteFlags {
  const pod = members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  const place = { context: pod?.context, namespace: pod?.namespace, kubeconfig: pod?.kubeconfig };
  return path === undefined ? place : { ...place, site: path };
}

/** As a POSIX shell reads it. */
export function quoted(word: string): string {
  return /^[\w@%+=:,./[\]-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
