/** Brings the members of a Kube-OVN site up to date with `NODE_IPS`. */
import { isDeepStrictEqual } from "node:util";
import { replaceFile } from "@ovnha/client/util/edge/files";
import { ClusterError } from "../../../error.ts";
import { readDocument } from "../../../site/document.ts";
import { formatSite } from "../../../site/format.ts";
import { parseSite } from "../../../site/parse.ts";
import type { SiteFile } from "../../../site/site-file.ts";
import type { Site } from "../../../site/site.ts";
import { clusterOf } from "../live-site.ts";
import { describeNamespace, findKubeOvn } from "./find-kube-ovn.ts";

const TITLE = "The OVN databases of Kube-OVN. ovnha rewrites the members whenever NODE_IPS or their nodes change.";

/** Finds a discovered site again, in the same context. It keeps its `workloadUid`, which names its state directory. */
export async function rediscoverSite(site: Site, signal: AbortSignal | undefined): Promise<Site> {
  const { context, namespace, kubeconfig } = clusterOf(site) ?? {};
  const found = await findKubeOvn({ context, namespace, kubeconfig }, { signal });
  if (found === undefined) throw new ClusterError("INVALID_CONFIG", "the kubeconfig no longer names a context");
  if (isDeepStrictEqual(found.site.members, site.members)) return site;
  const { members, profile, expected, text } = found.site;
  return { ...site, members, profile, expected, text };
}

/**
 * Replaces the members in a generated site file, and keeps its other settings. A member whose Node is gone is named by its address:
 * another machine may reuse the node's name, and its empty disk must not be taken for the member's.
 * @throws if Kubernetes cannot be read or the file cannot be written. The file is then unchanged.
 */
export async function updateSiteFile(site: Site, path: string, signal: AbortSignal | undefined): Promise<void> {
  const { context, namespace, kubeconfig, kubectl } = clusterOf(site) ?? {};
  const found = await describeNamespace({ context, namespace, kubeconfig, kubectl }, signal, { needsNodes: true });
  if (found === undefined)
    throw new ClusterError("INVALID_CONFIG", `the namespace ${namespace} has no ovn-central; check Kube-OVN`);
  const file = readDocument(site.text ?? "").content as SiteFile;
  const { members, expected } = found.file;
  if (isDeepStrictEqual(members, file.members)) return;
  const { replicas: _outdated, ...values } = file.values ?? {};
  const text = formatSite({ ...file, members, expected, values: { ...values, ...found.file.values } }, TITLE, []);
  // No service could start with an invalid file.
  parseSite(text, path);
  // After a power cut, the services start from this file, possibly without an API server.
  await replaceFile(path, text, { mode: 0o640 });
}
