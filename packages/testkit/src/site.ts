/** A real Northbound cluster that a site file describes. Commands of that file start and stop the servers, as systemd does elsewhere. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Site, SiteMember } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { freePort, removeFolder, textOf } from "./processes.ts";
import { serverRow } from "./raw-client.ts";
import { DATABASE, killIn, SERVICE, siteFileOf, startServiceCluster } from "./service-cluster.ts";
import { waitFor } from "./wait-for.ts";

/** Servers with large databases need minutes to join. */
const CONNECT_MS = 600_000;

export const MEMBERS: readonly string[] = ["master1", "master2", "master3"];

export class RealSite implements AsyncDisposable {
  readonly site: Site;
  /** The site file. */
  readonly path: string;
  readonly folder: string;

  constructor(site: Site, path: string, folder: string) {
    this.site = site;
    this.path = path;
    this.folder = folder;
  }

  member(name: string): SiteMember {
    const member = this.site.members.find((each) => each.name === name);
    if (member === undefined) throw new Error(`the site has no member ${name}`);
    return member;
  }

  /** Waits until a member reports that it leads and is connected, and returns its name. */
  leader(): Promise<string> {
    return waitFor(
      async () => {
        const rows = await Promise.all(
          this.site.members.map(async ({ name, remotes }) => ({
            name,
            row: await serverRow(remotes.nb ?? "", DATABASE).catch(() => undefined),
          })),
        );
        return rows.find(({ row }) => row?.leader === true && row.connected === true)?.name;
      },
      { what: `a leader of ${DATABASE}` },
    );
  }

  async connected(): Promise<void> {
    for (const { remotes } of this.site.members)
      await waitFor(async () => (await serverRow(remotes.nb ?? "", DATABASE))?.connected === true, {
        what: `${remotes.nb} to be connected`,
        deadlineMs: CONNECT_MS,
      });
  }

  /** Kills the server of a member, as a power cut does. */
  async kill(name: string): Promise<void> {
    await killAll(join(this.folder, this.member(name).name));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    killIn(this.folder);
    removeFolder(this.folder);
  }
}

/** Kills the processes that work in a folder, and waits until they have ended. */
export async function killAll(folder: string): Promise<void> {
  for (const pid of killIn(folder))
    await waitFor(() => /^$|\) Z /.test(textOf(`/proc/${pid}/stat`)), { what: `process ${pid} in ${folder} to end` });
}

/** The keys of a site file for a server in `home` that also listens on a TCP port. */
export async function overTcp(home: string): Promise<object> {
  const port = await freePort();
  const [start, stop, restart] = ["start", "exit", "restart"].map((verb) => [
    ["sh", SERVICE, verb, home, `tcp:${port}`],
  ]);
  return { remote: `tcp:127.0.0.1:${port}`, companions: [], schema: undefined, start, stop, restart };
}

/** Starts three members on this machine, and writes their site file. `content`: a standalone file to start from. */
export async function startSite(content?: string): Promise<RealSite> {
  const nb = await startServiceCluster(content, { names: MEMBERS, prepare: overTcp });
  const path = join(nb.folder, "site.yaml");
  const text = siteFileOf({ nb }, { identity: join(nb.folder, "identity") });
  writeFileSync(path, text, { mode: 0o600 });
  return new RealSite(parseSite(text, path), path, nb.folder);
}
