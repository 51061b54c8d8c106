/** The cluster that a plan begins with: what its members report in `cluster/status`. */
import { readFileSync, statSync } from "node:fs";
import { observe } from "@ovnha/cluster";
import { ClusterError, parseClusterStatus } from "@ovnha/cluster/core";
import { type LiveCluster, liveCluster } from "@ovnha/simulator/core";
import { type KubernetesFlags, placeIn } from "../site/kubernetes.ts";
import { resolveSite } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

const STATUS_BYTES_MAX = 1 << 20;

export async function liveOfSite(terminal: Terminal, flags: KubernetesFlags): Promise<LiveCluster> {
  const site = await resolveSite({ ...placeIn(flags) }, terminal);
  return liveCluster(await observe(site, { signal: terminal.signal }));
}

export function liveOfFiles(files: readonly string[]): LiveCluster {
  return liveCluster(
    files.map((file) => {
      const about = statSync(file, { throwIfNoEntry: false });
      if (about?.isFile() !== true)
        throw new UsageError(`--status ${file}: there is no such file; save the output of cluster/status in it`);
      if (about.size > STATUS_BYTES_MAX)
        throw new UsageError(`--status ${file}: ${about.size} bytes are too many for the output of cluster/status`);
      try {
        return parseClusterStatus(readFileSync(file, "utf8"));
      } catch (error) {
        if (error instanceof ClusterError) throw new UsageError(`--status ${file}: ${error.message}`);
        throw error;
      }
    }),
  );
}
