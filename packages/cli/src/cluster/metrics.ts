/** `ovnha metrics`: for Prometheus, once on standard output, or as an exporter. */
import { type History, type Observation, observe, type Site } from "@ovnha/cluster";
import { expose } from "@ovnha/cluster/metrics";
import type { ProbeTarget } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { PacedProbes } from "../monitor/paced-probes.ts";
import { Sources } from "../monitor/sources.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { readSiteFor, resolveSite } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type Routes, serveHttp } from "./http-server.ts";
import { memoryOf } from "../site/memory.ts";
import { GLANCE } from "./survey.ts";
import { probeWrites } from "./probes.ts";

type Flags = SiteFlags & { readonly listen?: string; readonly probe?: boolean };

const HELP = `
For a textfile collector, which must read whole files:
  ovnha metrics > ovn.new && mv ovn.new /var/lib/node_exporter/ovn.prom
The exit code is 0 if the metrics were written; ovn_cluster_health has the
verdict. With --listen, /healthz and /readyz report on the exporter itself,
also while the cluster is down.`;

/** Scrapes within this time share one observation. */
const FRESH_MS = 1_000;
/** How long a scrape waits for sources other than the members. A single run has no next scrape that could use a late answer. */
const PATIENCE_MS = { listening: 2_000, once: 20_000 };

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--listen <address>", "serve /metrics on :9476 (this machine) or 0.0.0.0:9476")
    .option("--probe", "also write the key ovnha-probe, every 5 minutes")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      using exporter = new Exporter(await resolveSite(flags, terminal), flags, terminal);
      if (flags.listen === undefined) terminal.out(await exporter.scrape());
      else await serveHttp("metrics", routesOf(exporter), flags.listen, terminal);
      end(EXIT.good);
    });
}

function routesOf(exporter: Exporter): Routes {
  const headers = { "content-type": "text/plain; version=0.0.4; charset=utf-8" };
  return {
    "/metrics": async () => ({ text: await exporter.scrape(), headers }),
    "/healthz": () => ({ text: "ok\n" }),
    "/readyz": () => exporter.ready().then(() => ({ text: "ok\n" })),
  };
}

class Exporter implements Disposable {
  #site: Site;
  readonly #flags: Flags;
  readonly #terminal: Terminal;
  #sources: Sources;
  readonly #probes: PacedProbes;
  #history: History | undefined;
  #previous: Observation | undefined;
  #current: Promise<string> | undefined;
  #last: { readonly endedMs: number; readonly text: string } | undefined;

  constructor(site: Site, flags: Flags, terminal: Terminal) {
    this.#site = site;
    this.#flags = flags;
    this.#terminal = terminal;
    this.#sources = new Sources(site, terminal);
    // The rows that the probes write to, so that each is searched once.
    const targets = new Map<string, ProbeTarget>();
    this.#probes = new PacedProbes((due) => probeWrites(this.#site, due ?? flags.db, targets));
  }

  /** Resolves once a scrape has worked. Members that do not answer are part of a scrape that works. */
  async ready(): Promise<void> {
    if (this.#last === undefined) await this.scrape();
  }

  [Symbol.dispose](): void {
    this.#sources.close();
  }

  /** Simultaneous scrapes share one observation, because the history needs them one after another. */
  scrape(): Promise<string> {
    if (this.#last !== undefined && performance.now() - this.#last.endedMs <= FRESH_MS)
      return Promise.resolve(this.#last.text);
    this.#current ??= this.#observe()
      .then((text) => {
        this.#last = { endedMs: performance.now(), text };
        return text;
      })
      .finally(() => {
        this.#current = undefined;
      });
    return this.#current;
  }

  /** While the site file is not valid, the last valid one counts. */
  async #reload(): Promise<void> {
    const { path, text } = this.#site;
    const site = path === undefined ? undefined : await readSiteFor(path, this.#flags).catch(() => undefined);
    if (site === undefined || site.text === text) return;
    this.#sources.close();
    this.#site = site;
    this.#sources = new Sources(site, this.#terminal);
  }

  async #observe(): Promise<string> {
    await this.#reload();
    const [observation, probes] = await Promise.all([
      observe(this.#site, {
        ...GLANCE,
        databases: this.#flags.db,
        previous: this.#previous,
        signal: this.#terminal.signal,
      }),
      this.#flags.probe === true ? this.#probes.read() : [],
    ]);
    const { history, verdict } = await memoryOf(this.#site, this.#terminal).track(this.#history, observation);
    this.#history = history;
    this.#previous = observation;
    const patienceMs = PATIENCE_MS[this.#flags.listen === undefined ? "once" : "listening"];
    const known = { observation, verdict, probes };
    return expose({ ...known, ...(await this.#sources.read(known, patienceMs)) });
  }
}
