/** A keeper that runs in a pod. It is observed through its node's files, so watching it causes no API requests. */
import { existsSync, readdirSync } from "node:fs";
import { textOf } from "../processes.ts";
import { waitFor } from "../wait-for.ts";
import { pidOf } from "./agents.ts";
import { execsBy } from "./audit.ts";
import { install, KEEPER, keeperLog, NODE } from "./chart.ts";
import { addVolume, BACKUPS, fetchPackage } from "./keeper.ts";
import type { KubernetesLab } from "./lab.ts";
import type { Machine } from "./machine.ts";

export type KeeperEvent = { readonly atMs: number; readonly name: string; readonly text: string };

/** The unit of the CPU times in /proc. */
const TICK_MS = 10;
const ROUND_LIMIT_MS = 300_000;

/** Installs the chart with all actions allowed, and returns its keeper once it is idle. */
export async function installChart(lab: KubernetesLab): Promise<KeeperPod> {
  await fetchPackage(lab);
  await addVolume(lab, NODE, BACKUPS, "20Gi");
  await addVolume(lab, NODE, "/var/lib/ovnha-state", "10Gi");
  await install(lab, { wiped: [] });
  return new KeeperPod(lab, NODE);
}

export class KeeperPod {
  readonly #lab: KubernetesLab;
  readonly #node: Machine;

  /** `node` must run exactly one keeper. */
  constructor(lab: KubernetesLab, node: string) {
    this.#lab = lab;
    this.#node = lab.node(node);
  }

  /** The container's output, including that from before a restart. */
  get log(): string {
    return keeperLog(this.#lab, this.#node.name);
  }

  get events(): KeeperEvent[] {
    const lines = this.log.replace(/\n +/g, " ").matchAll(/^(\S+Z) ([a-z-]+): (.*)/gm);
    return [...lines].map(([, at = "", name = "", text = ""]) => ({ atMs: Date.parse(at), name, text }));
  }

  /** The number of exec requests from this pod in the API server's audit log. */
  get execs(): number {
    const pods = this.#node.path("var/log/pods");
    const directory = readdirSync(pods).find((each) => existsSync(`${pods}/${each}/keeper`));
    // The kubelet names a pod's log directory NAMESPACE_NAME_UID.
    return execsBy(this.#lab, directory?.split("_").at(-2) ?? "");
  }

  /** The CPU time of all processes in the container, including child processes that have exited. */
  get cpuMs(): number {
    const proc = this.#path("/proc");
    const ticks = readdirSync(proc)
      .filter((name) => /^\d+$/.test(name))
      // After the process name, these fields are utime, stime, cutime and cstime; see proc(5).
      .flatMap((pid) =>
        textOf(`${proc}/${pid}/stat`)
          .replace(/^.*\) /, "")
          .split(" ")
          .slice(11, 15),
      );
    return TICK_MS * ticks.reduce((sum, each) => sum + Number(each), 0);
  }

  /** Waits for the first event since a time whose "name: text" matches. */
  says(pattern: RegExp, sinceMs = 0): Promise<KeeperEvent> {
    return this.#lab.until(`the keeper on ${this.#node.name} to say ${pattern}`, () =>
      this.events.find(({ atMs, name, text }) => atMs >= sinceMs && pattern.test(`${name}: ${text}`)),
    );
  }

  /** Waits for the end of the next round, at which the keeper saves its decision. Returns the time of that decision. */
  async nextRound(): Promise<number> {
    const sinceMs = Date.now();
    const findDecision = (): number | undefined =>
      this.#saved("keeper.json")
        .map((text) => Number(/"atMs": ?(\d+)/.exec(text)?.[1]))
        .find((atMs) => atMs > sinceMs);
    return waitFor(findDecision, { what: `a round of the keeper on ${this.#node.name}`, deadlineMs: ROUND_LIMIT_MS });
  }

  /** Waits until the keeper has saved where the guard finds the data. Until then, no verdict of that guard proves a wipe. */
  async knowsGuard(): Promise<void> {
    await this.#lab.until("the keeper to see a verdict of the guard", () =>
      this.#saved("keeper-recollection.json").some((text) => text.includes('"directory":')),
    );
  }

  async signal(name: "STOP" | "CONT"): Promise<void> {
    await this.#node.run("sh", "-c", `kill -${name} ${this.#pid()}`);
  }

  /** Sends SIGSTOP to the pod's continuous backup. Its container stays Ready. */
  async freezeBackup(): Promise<void> {
    await this.#node.run("sh", "-c", `kill -STOP ${pidOf(this.#node, /ovnha\.mjs\0backup\0take\0--follow/)}`);
  }

  /** Returns the text of a state file, for each site that has a directory. */
  #saved(file: string): string[] {
    const state = this.#path("/var/lib/ovnha/keeper/ovnha");
    return readdirSync(state).map((site) => textOf(`${state}/${site}/${file}`));
  }

  #pid(): number {
    const pid = pidOf(this.#node, KEEPER);
    if (pid === undefined) throw new Error(`no keeper runs on ${this.#node.name}`);
    return pid;
  }

  #path(inContainer: string): string {
    return this.#node.livePath(`/proc/${this.#pid()}/root${inContainer}`);
  }
}
