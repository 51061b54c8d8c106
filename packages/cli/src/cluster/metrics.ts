/** `ovnha metrics`: for Prometheus, once on standard output, or as an exporter. */
import { type History, type Observation, observe, type Site } from "@ovnha/cluster";
import { expose, type ProbeSample } from "@ovnha/cluster/metrics";
import type { NoOpTarget } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type Routes, serveHttp } from "./http-server.ts";
import { trackSite } from "./memory.ts";
import { GLANCE } from "./survey.ts";
import { probeWrites } from "./probes.ts";

type Flags = SiteFlags & { readonly listen?: string; readonly probe?: boolean };

const HELP = `
For a textfile collector, which must read whole files:
  ovnha metrics > ovn.new && mv ovn.new /var/lib/node_exporter/ovn.prom
The exit code is 0 if the metrics were written; ovn_cluster_health has the
verdict.`;

/** Scrapes within this time share one observation. */
const FRESH_MS = 1_000;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--listen <address>", "serve /metrics on :9476 (this machine) or 0.0.0.0:9476")
    .option("--probe", "also write once; the write changes no data")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const exporter = new Exporter(await resolveSite(flags, terminal), flags, terminal);
      if (flags.listen === undefined) terminal.out(await exporter.scrape());
      else await serveHttp("metrics", routesOf(exporter), flags.listen, terminal);
      end(EXIT.good);
    });
}

function routesOf(exporter: Exporter): Routes {
  const headers = { "content-type": "text/plain; version=0.0.4; charset=utf-8" };
  return {
    "/metrics": async () => ({ text: await exporter.scrape(), headers }),
    "/-/healthy": () => ({ text: "ok\n" }),
  };
}

class Exporter {
  readonly #site: Site;
  readonly #flags: Flags;
  readonly #terminal: Terminal;
  #history: History | undefined;
  #previous: Observation | undefined;
  /** The rows that the probes write to, so that each is searched once. */
  readonly #targets = new Map<string, NoOpTarget>();
  #current: Promise<string> | undefined;
  #last: { readonly endedMs: number; readonly text: string } | undefined;

  constructor(site: Site, flags: Flags, terminal: Terminal) {
    this.#site = site;
    this.#flags = flags;
    this.#terminal = terminal;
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

  async #observe(): Promise<string> {
    const [observation, probes] = await Promise.all([
      observe(this.#site, {
        ...GLANCE,
        databases: this.#flags.db,
        previous: this.#previous,
        signal: this.#terminal.signal,
      }),
      this.#flags.probe === true ? this.#probe() : [],
    ]);
    const { history, verdict } = await trackSite(this.#site, this.#terminal.environment, this.#history, observation);
    this.#history = history;
    this.#previous = observation;
    return expose({ observation, verdict, probes });
  }

  async #probe(): Promise<ProbeSample[]> {
    const results = await probeWrites(this.#site, this.#flags.db, this.#targets);
    return results.flatMap((result): ProbeSample[] => {
      if (result.type === "impossible") return [];
      if (result.type === "failed") return [{ database: result.database, isCommitted: false }];
      return [{ database: result.database, isCommitted: true, latencyMs: result.latencyMs }];
    });
  }
}
