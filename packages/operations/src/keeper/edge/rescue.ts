/** Saves the newest surviving database files as an ordinary backup. */
import { access, constants, mkdir, statfs } from "node:fs/promises";
import { takeBackup, type TakenSet } from "@ovnha/backup";
import { HERE, type Site } from "@ovnha/cluster/internal/core";
import { rescuedFolder } from "../../memory/edge/rescued.ts";
import { withMemberFile } from "../../survey/edge/member-file.ts";
import { type Places, placesOf } from "../../survey/edge/places.ts";
import type { ReportOptions } from "../report.ts";
import type { RescueNeed, RescueSource } from "../rescue.ts";
import type { MemoryOptions } from "./memory.ts";
import { recordCopies } from "./rescued-copies.ts";
import type { SavedState } from "./saved-state.ts";

/** The directory may share a disk with a member, which needs room for a compaction or a rebuild. In multiples of the files' size. */
const FREE_SPACE_FACTOR = 4;
/** A failed copy is retried in the next rounds, and after this many failures only with a new trigger or refresh. */
const FAILURES_MAX = 5;
/** A member can stay wiped for hours while the others take writes, so the copy is refreshed after this time, in ms. */
const REFRESH_MS = 300_000;

export class Rescuer {
  readonly #options: MemoryOptions & ReportOptions;
  readonly #state: SavedState;
  /** The triggers of this outage that have been dealt with. */
  readonly #handled = new Set<string>();
  #handledAtMs = 0;
  #failures = 0;
  #running: Promise<void> | undefined;

  constructor(options: MemoryOptions & ReportOptions, state: SavedState) {
    this.#options = options;
    this.#state = state;
  }

  /** Begins a copy in the background, unless one is running. The keeper must keep watching, because a split brain may follow. */
  start(site: Site, need: RescueNeed | undefined): void {
    this.#running ??= this.#rescue(site, need)
      // Only the caller's `onEvent` can throw here, and there is nowhere else to report that.
      .catch(() => {})
      .finally(() => {
        this.#running = undefined;
      });
  }

  /** Waits for the running copy. */
  async finish(): Promise<void> {
    await this.#running;
  }

  /** Makes a copy if there is a new trigger. It reports a failure as an event, because the repair must go on. */
  async #rescue(site: Site, need: RescueNeed | undefined): Promise<void> {
    const { onEvent, signal, stateFolder } = this.#options;
    if (performance.now() - this.#handledAtMs > REFRESH_MS) this.#handled.clear();
    if (need === undefined || need.triggers.every((trigger) => this.#handled.has(trigger))) return;
    if ((site.backups ?? stateFolder) === undefined || !(await this.#hasNewData(need.sources))) return;
    try {
      const into = await this.#chooseFolder(site, need.sources);
      const { backups } = await copyFiles(placesOf(site, undefined, signal), need.sources, into);
      const failed = await recordCopies(backups, this.#state, signal);
      signal?.throwIfAborted();
      const failures = failed.map((path) => `${path} failed verification. Check it with \`ovnha backup verify\``);
      this.#markHandled(need);
      const files = need.sources.map(({ database, member }) => `${database} from ${member}`).join(" and ");
      onEvent?.({
        event: failed.length === 0 ? "rescued" : "error",
        text: [`saved an emergency backup of ${files} in ${into}`, ...failures].join(". "),
      });
    } catch (error) {
      if (++this.#failures >= FAILURES_MAX) this.#markHandled(need);
      if (signal?.aborted === true) return;
      onEvent?.({ event: "error", text: `the emergency backup failed: ${(error as Error).message}` });
    }
  }

  /** Called when the databases are healthy again, so that the next outage gets its own copy. */
  endOutage(): void {
    this.#handled.clear();
  }

  #markHandled({ triggers }: RescueNeed): void {
    for (const trigger of triggers) this.#handled.add(trigger);
    this.#handledAtMs = performance.now();
    this.#failures = 0;
  }

  /** A file that is behind the last copy must not become the newest backup, which is the one that a restore picks. */
  async #hasNewData(sources: readonly RescueSource[]): Promise<boolean> {
    const { rescued, rejected } = await this.#state.read();
    const gains = sources.map(({ database, clusterId, index }) => {
      const intact = rejected.filter((copy) => copy.database === database && copy.result !== "damaged");
      const indexes = [rescued[database], ...intact].map((copy) => (copy?.clusterId === clusterId ? copy.index : 0));
      return index - Math.max(...indexes);
    });
    return gains.some((gain) => gain > 0) && gains.every((gain) => gain >= 0);
  }

  async #chooseFolder({ backups }: Site, sources: readonly RescueSource[]): Promise<string> {
    const { stateFolder } = this.#options;
    const neededBytes = FREE_SPACE_FACTOR * sources.reduce((sum, { file }) => sum + (file.sizeBytes ?? 0), 0);
    if (backups !== undefined && (await hasRoom(backups, neededBytes))) return backups;
    const fallback = stateFolder === undefined ? undefined : rescuedFolder(stateFolder);
    if (fallback !== undefined) {
      await mkdir(fallback, { recursive: true, mode: 0o700 });
      if (await hasRoom(fallback, neededBytes)) return fallback;
    }
    const tried = [backups, fallback].filter((folder) => folder !== undefined).join(" or ");
    throw new Error(
      `the keeper needs write access and ${Math.ceil(neededBytes / 2 ** 20)} MiB of free space in ${tried}`,
    );
  }
}

async function hasRoom(folder: string, neededBytes: number): Promise<boolean> {
  const found = await access(folder, constants.W_OK)
    .then(() => statfs(folder))
    .catch(() => undefined);
  return found !== undefined && found.bavail * found.bsize >= neededBytes;
}

/** Fetches the files one after the other, Northbound first, and converts them into one backup set. `fetched` has the local paths so far. */
async function copyFiles(
  places: Places,
  sources: readonly RescueSource[],
  into: string,
  fetched: readonly string[] = [],
): Promise<TakenSet> {
  const next = sources[fetched.length];
  if (next === undefined) {
    const databases = sources.map(({ database }, at) => ({ database, file: fetched[at] }));
    // Backups are ranked by index alone, so uncommitted entries of a deposed leader could outrank a newer file. They are left out.
    const reading = { filesOnly: true, signal: places.host(HERE).signal };
    return takeBackup({ site: places.site, databases, into, gzip: 1, ...reading });
  }
  const { member, file } = next;
  const taken = await withMemberFile(places.host(member), file.path, file.sizeBytes ?? 0, (copy) =>
    copyFiles(places, sources, into, [...fetched, copy]),
  );
  if (taken === undefined)
    throw new Error(
      `the temporary directory has no room for the database file from ${member}. Set TMPDIR to a directory with more space`,
    );
  return taken;
}
