/** The source from which every long-running service gets the site's current members. */
import { stat } from "node:fs/promises";
import type { KubernetesPlace } from "../../site/aim.ts";
import { readSiteText } from "../../site/edge/load.ts";
import { parseSite } from "../../site/parse.ts";
import type { Site } from "../../site/site.ts";
import { rediscoverSite, updateSiteFile } from "../kubernetes/edge/follow-members.ts";

/** Why the site may be out of date. */
export type SiteProblem = { readonly source: "file" | "kubernetes"; readonly text: string };

export type SiteSourceOptions = {
  /** Overrides what the site file says about the cluster of its pods. */
  readonly at?: KubernetesPlace | undefined;
  /** Rewrites the site file's members from Kubernetes. One process of a pod does this, and the others only read the file. */
  readonly updatesFile?: boolean | undefined;
  /** Called when a source becomes unreadable, and every ten minutes while it stays so. */
  readonly onProblem?: ((problem: SiteProblem) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** How often Kubernetes is asked, by the cluster's health. Each discovery runs kubectl twice, and kubectl is the main cost of an idle service. */
const DISCOVERY_MS = { healthy: 180_000, unknown: 60_000, unhealthy: 5_000 };
const REPEAT_PROBLEM_MS = 600_000;

/** Follows the file that a site was read from, or the Kube-OVN in which it was found. Any other site never changes. */
export class SiteSource {
  readonly #options: SiteSourceOptions;
  #site: Site;
  #discoveredMs: number;
  readonly #problems: Map<SiteProblem["source"], SiteProblem & { readonly reportedMs: number }> = new Map();

  constructor(site: Site, options: SiteSourceOptions = {}) {
    this.#site = site;
    this.#options = options;
    // A file can be of any age, but a site without one has just been discovered.
    this.#discoveredMs = site.path === undefined ? performance.now() : Number.NEGATIVE_INFINITY;
  }

  get problem(): SiteProblem | undefined {
    return this.#problems.get("file") ?? this.#problems.get("kubernetes");
  }

  /**
   * Returns the site as it is now or, if that cannot be read, the last good one. It is the same object until something changes.
   * A change of the members makes the cluster unhealthy for a while, so a caller that knows the health sees it sooner.
   */
  async read(health: "healthy" | "unknown" | "unhealthy" = "unknown"): Promise<Site> {
    const { path, workloadUid } = this.#site;
    const { updatesFile = false, signal } = this.#options;
    if (path !== undefined) await this.#update("file", () => this.#readFile(path));
    const followsKubernetes = path === undefined ? workloadUid !== undefined : updatesFile;
    const isDue = performance.now() - this.#discoveredMs >= DISCOVERY_MS[health];
    if (!followsKubernetes || !isDue || this.#problems.has("file")) return this.#site;
    await this.#update("kubernetes", async () => {
      if (path === undefined) return rediscoverSite(this.#site, signal);
      await updateSiteFile(this.#site, path, signal);
      return this.#readFile(path);
    });
    this.#discoveredMs = performance.now();
    return this.#site;
  }

  async #readFile(path: string): Promise<Site> {
    const found = await stat(path).catch(() => undefined);
    // A pipe, such as /dev/stdin, can be read only once.
    if (found !== undefined && !found.isFile() && !found.isDirectory()) return this.#site;
    const text = await readSiteText(path);
    return text === this.#site.text ? this.#site : { ...parseSite(text, path, this.#options.at), path };
  }

  async #update(source: SiteProblem["source"], read: () => Promise<Site>): Promise<void> {
    try {
      const site = await read();
      if (site.text !== this.#site.text) this.#site = site;
      this.#problems.delete(source);
    } catch (error) {
      if (this.#options.signal?.aborted !== true) this.#report(source, (error as Error).message);
    }
  }

  #report(source: SiteProblem["source"], reason: string): void {
    const names = this.#site.members.map(({ name }) => name).join(", ");
    const cause = source === "file" ? "the site file cannot be used" : "they cannot be updated from Kubernetes";
    const problem = { source, text: `using the last known members (${names}), because ${cause}: ${reason}` };
    const lastMs = this.#problems.get(source)?.reportedMs ?? Number.NEGATIVE_INFINITY;
    const isDue = performance.now() - lastMs >= REPEAT_PROBLEM_MS;
    this.#problems.set(source, { ...problem, reportedMs: isDue ? performance.now() : lastMs });
    if (isDue) this.#options.onProblem?.(problem);
  }
}
