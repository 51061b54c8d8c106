/** Makes a site file use the cluster and the namespace that a user names. */
import { podOf } from "./member.ts";
import { findProfile } from "./profiles.ts";
import { kubectlOptions } from "./runner-spec.ts";
import type { SiteFile } from "./site-file.ts";

/** The options of kubectl with these names. */
export interface KubernetesPlace {
  readonly context?: string | undefined;
  readonly namespace?: string | undefined;
  readonly kubeconfig?: string | undefined;
}

/** Returns the file with these options for each pod, and for each `kubectl` among its own commands. */
export function aimFile(file: SiteFile, { context, namespace, kubeconfig }: KubernetesPlace): SiteFile {
  const given = Object.entries({ context, namespace, kubeconfig }).filter(([, value]) => value !== undefined);
  if (given.length === 0) return file;
  const profile = findProfile(file.profile ?? "debian");
  const aimed = withOptions(file, kubectlOptions({ context, kubeconfig })) as SiteFile;
  return {
    ...aimed,
    ...(namespace === undefined ? {} : { values: { ...file.values, namespace } }),
    members: aimed.members.map((member) => {
      const spec = podOf(member, file, profile);
      if (spec === undefined) return member;
      const { kind: _kind, ...long } = spec;
      const own = typeof member.pod === "string" ? long : member.pod;
      return { ...member, pod: { ...own, ...Object.fromEntries(given) } };
    }),
  };
}

/** Only commands are lists that begin with the name of a program. */
function withOptions(value: unknown, options: readonly string[]): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([key, of]) => [key, withOptions(of, options)]));
  const [program, ...args] = value as readonly unknown[];
  return program === "kubectl" ? [program, ...options, ...args] : value.map((each) => withOptions(each, options));
}
