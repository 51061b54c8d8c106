/** All sources of the exporter besides the members, each with its own pace. */
import type { Site } from "@ovnha/cluster";
import { DATABASE_OF, type NoticeFacts, noticesOf, type ServiceReading } from "@ovnha/cluster/core";
import type { ExpositionInput, SiteSamples } from "@ovnha/cluster/metrics";
import { lastDrill } from "@ovnha/operations/site";
import { memoryOf } from "../site/memory.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { readBackups } from "./backups.ts";
import { readCertificates } from "./certificates.ts";
import { askChassis } from "./chassis.ts";
import { readContested } from "./claims.ts";
import { askLimits } from "./limits.ts";
import { askReading, confirmReadings, northdSample } from "./northd.ts";
import { siteFacts } from "./notices.ts";
import { type Reach, reachOf } from "./reach.ts";
import { Source } from "./source.ts";

type Name = Exclude<keyof SiteSamples, "sources"> | "limits" | "claims";

/** The least pause between two reads. */
const EVERY_MS: Readonly<Record<Name, number>> = {
  backups: 3_000,
  northd: 3_000,
  chassis: 60_000,
  certificates: 300_000,
  limits: 300_000,
  claims: 60_000,
  drill: 0,
  keeper: 0,
};

export class Sources {
  readonly #site: Site;
  readonly #terminal: Pick<Terminal, "environment" | "err">;
  readonly #stop = new AbortController();
  readonly #reach: Reach;
  readonly #sources = new Map<Name, Source<unknown>>();
  #readings: readonly ServiceReading[] = [];
  /** The observation at the last look at the claims. */
  #earlier: NoticeFacts["observation"] | undefined;

  constructor(site: Site, terminal: Pick<Terminal, "environment" | "err">) {
    this.#site = site;
    this.#terminal = terminal;
    this.#reach = reachOf(site, this.#stop.signal);
  }

  /** Returns what is known after at most `patienceMs`. Sources that do not apply to the site are left out. */
  async read(
    known: Pick<NoticeFacts, "observation" | "verdict" | "probes">,
    patienceMs: number,
  ): Promise<Pick<ExpositionInput, "surroundings" | "notices">> {
    const { observation } = known;
    const [site, reach, { environment }] = [this.#site, this.#reach, this.#terminal];
    const has = (name: string): boolean => observation.databases.some(({ database }) => database === name);
    const sources: Record<string, boolean> = {};
    const get = async <T>(name: Name, applies: boolean, read: () => Promise<T>): Promise<T | undefined> => {
      if (!applies) return undefined;
      const { isUp, value } = await this.#source<T>(name).get(read, patienceMs);
      sources[name] = isUp;
      return value;
    };
    const watch = async (): Promise<readonly ServiceReading[]> => {
      const reading = await askReading(reach, observation)(observation);
      this.#readings = await confirmReadings(reach, known, [...this.#readings, reading]);
      return this.#readings;
    };
    const northdRead = get("northd", has(DATABASE_OF.nb), watch);
    const translatedMs = async (): Promise<number | undefined> =>
      (await northdRead)?.at(-1)?.north?.sbCfgMs || undefined;
    const [backups, readings, chassis, limits, certificates, drill, keeper] = await Promise.all([
      get("backups", site.backups !== undefined, () => readBackups(site, observation, reach.signal)),
      northdRead,
      get("chassis", has(DATABASE_OF.sb), async () =>
        askChassis(reach, observation)(observation, await translatedMs()),
      ),
      get("limits", has(DATABASE_OF.nb) || has(DATABASE_OF.sb), () => askLimits(reach, observation)(observation)),
      get("certificates", site.tls !== undefined, () => readCertificates(reach)),
      get("drill", true, () => memoryOf(site, { environment }).drills().then(lastDrill)),
      get("keeper", true, () => memoryOf(site, { environment }).lastDecision()),
    ]);
    const samples = { backups, chassis, certificates, drill, keeper, sources };
    const contested = await this.#contested(observation);
    const notices = noticesOf({ ...known, ...samples, ...siteFacts(site), readings, limits, contested });
    const last = readings?.at(-1);
    return { surroundings: { ...samples, northd: last && northdSample(last, notices) }, notices };
  }

  /** Ends the connections and commands of reads that are under way. */
  close(): void {
    this.#stop.abort();
  }

  /** Watching takes seconds, so no scrape waits for it. */
  async #contested(observation: NoticeFacts["observation"]): Promise<NoticeFacts["contested"]> {
    this.#earlier ??= observation;
    const earlier = this.#earlier;
    if (earlier === observation) return undefined;
    const watch = (): Promise<NoticeFacts["contested"]> => {
      this.#earlier = observation;
      return readContested(this.#reach, earlier, observation);
    };
    return (await this.#source<NoticeFacts["contested"]>("claims").get(watch, 0)).value;
  }

  #source<T>(name: Name): Source<T> {
    const report = (reason: string): void => {
      if (!this.#stop.signal.aborted) this.#terminal.err(`ovnha: no metrics about ${name}: ${reason}\n`);
    };
    if (!this.#sources.has(name)) this.#sources.set(name, new Source(EVERY_MS[name], report));
    return this.#sources.get(name) as Source<T>;
  }
}
