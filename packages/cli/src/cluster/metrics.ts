/** `ovnha metrics`: for Prometheus, once on standard output, or as an exporter. */
import type { History, Site } from "@ovnha/cluster";
import type { SiteSource } from "@ovnha/cluster/internal";
import { expose } from "@ovnha/cluster/metrics";
import { Examiner } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { siteSourceOf } from "../site/source.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type Routes, serveHttp } from "../terminal/http-server.ts";
import { examineOptions } from "../report/examine.ts";

type Flags = SiteFlags & { readonly listen?: string; readonly probe?: boolean };

const HELP = `
For node_exporter's textfile collector, replace the file atomically:
  ovnha metrics > ovn.new && mv ovn.new /var/lib/node_exporter/ovn.prom
The exit code is 0 if the metrics were written, even if the cluster is down.
Use the ovn_cluster_health metric for the cluster's health. With --listen,
/healthz and /readyz report only on the exporter itself.`;

/** Scrapes within this time share one observation. */
const FRESH_MS = 1_000;
/** How long a scrape waits for sources other than the members. A single run has no next scrape that could use a late answer. */
const PATIENCE_MS = { listening: 2_000, once: 20_000 };

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--listen <address>", "serve /metrics on :9476 (this machine) or 0.0.0.0:9476")
    .option("--probe", "make a test write to the key ovnha-probe every 5 minutes")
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
  readonly #source: SiteSource;
  readonly #flags: Flags;
  readonly #terminal: Terminal;
  #examiner: Examiner;
  #history: History | undefined;
  #current: Promise<string> | undefined;
  #last: { readonly endedMs: number; readonly text: string } | undefined;

  constructor(site: Site, flags: Flags, terminal: Terminal) {
    this.#site = site;
    this.#source = siteSourceOf(site, flags, terminal);
    this.#flags = flags;
    this.#terminal = terminal;
    this.#examiner = this.#newExaminer();
  }

  /** Resolves once a scrape has worked. Members that do not answer are part of a scrape that works. */
  async ready(): Promise<void> {
    if (this.#last === undefined) await this.scrape();
  }

  [Symbol.dispose](): void {
    this.#examiner[Symbol.dispose]();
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

  async #reload(): Promise<void> {
    const site = await this.#source.read();
    if (site === this.#site) return;
    this.#examiner[Symbol.dispose]();
    this.#site = site;
    this.#examiner = this.#newExaminer();
  }

  #newExaminer(): Examiner {
    return new Examiner(this.#site, {
      ...examineOptions(this.#site, this.#flags, this.#terminal),
      history: this.#history,
      probe: this.#flags.probe,
      onUnreadable: (source, reason) =>
        this.#terminal.err(
          `ovnha: cannot collect metrics for ${source}: ${reason}. Continuing with the other metrics.\n`,
        ),
    });
  }

  async #observe(): Promise<string> {
    await this.#reload();
    const examined = await this.#examiner.sample(PATIENCE_MS[this.#flags.listen === undefined ? "once" : "listening"]);
    this.#history = examined.history;
    return expose({ ...examined, probes: examined.surroundings.probes });
  }
}
