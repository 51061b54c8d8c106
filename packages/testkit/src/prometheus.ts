/** A real Prometheus with the project's alert rules. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePort, removeFolder, startProcess, temporaryFolder } from "./processes.ts";

const RULES = fileURLToPath(new URL("../../cluster/alerts/ovn-cluster.rules.yaml", import.meta.url));

export type Series = { readonly metric: Readonly<Record<string, string>>; readonly value: readonly [number, string] };
export type Prometheus = AsyncDisposable & { readonly query: (expression: string) => Promise<Series[]> };

/** Whether a program of Prometheus is in PATH. */
export function hasProgram(name: "prometheus" | "promtool"): boolean {
  return spawnSync(name, ["--version"]).status === 0;
}

/** Starts a server that scrapes `target` (HOST:PORT). Queries fail until it is ready. */
export async function startPrometheus(target: string, scrapeSeconds: number): Promise<Prometheus> {
  const folder = temporaryFolder();
  const job = { job_name: "ovnha", scrape_interval: `${scrapeSeconds}s`, static_configs: [{ targets: [target] }] };
  writeFileSync(join(folder, "prometheus.yml"), JSON.stringify({ rule_files: [RULES], scrape_configs: [job] }));
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/data`];
  const child = startProcess("prometheus", [...args, `--web.listen-address=${address}`], join(folder, "log"));
  const ended = once(child, "exit");
  return {
    async query(expression) {
      const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expression)}`);
      if (!response.ok) throw new Error(`${expression}: ${await response.text()}`);
      return ((await response.json()) as { readonly data: { readonly result: Series[] } }).data.result;
    },
    async [Symbol.asyncDispose]() {
      child.ref();
      child.kill("SIGKILL");
      await ended;
      removeFolder(folder);
    },
  };
}
