/** Real servers of both databases and real instances of ovn-northd in a temporary folder, with a site file. */
import { type ChildProcess, execSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DATABASE_OF } from "@ovnha/cluster/internal/core";
import { freePort, runCommand, SCHEMAS, startProcess, temporaryFolder, waitFor } from "@ovnha/testkit";
import { onTestFinished } from "vitest";
import type { Notice } from "../../src/report/notices.ts";
import { parsed, type Ran, run } from "../support/terminal.ts";

type Key = "nb" | "sb";

const SCHEMA_OF = { nb: SCHEMAS.northbound, sb: SCHEMAS.southbound };

/** With one member, the databases are standalone. */
export class OvnSite {
  readonly folder: string = temporaryFolder();
  readonly path: string = join(this.folder, "site.json");
  readonly names: readonly string[];
  readonly #processes = new Map<string, ChildProcess>();

  private constructor(members: number) {
    this.names = Array.from({ length: members }, (_, index) => `m${index + 1}`);
    for (const name of this.names) mkdirSync(join(this.folder, name));
    onTestFinished(async () => void (await Promise.all([...this.#processes.keys()].map((name) => this.stop(name)))));
  }

  static async start(members: number): Promise<OvnSite> {
    const site = new OvnSite(members);
    await Promise.all([site.create("nb"), site.create("sb")]);
    site.describe();
    await site.startNorthd("m1");
    await site.nbctl("--wait=sb", "ls-add", "first");
    return site;
  }

  at = (member: string, file: string): string => join(this.folder, member, file);
  sockets = (key: Key): string => this.names.map((name) => `unix:${this.at(name, `${key}.sock`)}`).join(",");
  nbctl = (...args: string[]): Promise<string> => runCommand("ovn-nbctl", [`--db=${this.sockets("nb")}`, ...args]);
  sbctl = (...args: string[]): Promise<string> => runCommand("ovn-sbctl", [`--db=${this.sockets("sb")}`, ...args]);
  ovnha = (...args: string[]): Promise<Ran> => run(...args, "--site", this.path);

  describe(schemas: Readonly<Record<Key, string>> = SCHEMA_OF): void {
    const members = this.names.map((name) => {
      const server = (key: Key): object => {
        const [file, control, socket, pidFile, log] = ["db", "ctl", "sock", "pid", "log"].map((end) =>
          this.at(name, `${key}.${end}`),
        );
        return { remote: `unix:${socket}`, file, control, socket, pidFile, log, schema: schemas[key] };
      };
      return { name, nb: server("nb"), sb: server("sb"), northd: false };
    });
    writeFileSync(this.path, JSON.stringify({ members }), { mode: 0o600 });
  }

  /** `source`: a schema, or a standalone file. */
  async create(key: Key, source: string = SCHEMA_OF[key], members: readonly string[] = this.names): Promise<void> {
    let first: string | undefined;
    for (const name of members) {
      const at = (end: string): string => this.at(name, `${key}.${end}`);
      const address = `tcp:127.0.0.1:${await freePort()}`;
      const cluster =
        first === undefined
          ? ["--election-timer=5000", "create-cluster", at("db"), source, address]
          : ["join-cluster", at("db"), DATABASE_OF[key], address, first];
      await runCommand("ovsdb-tool", this.names.length === 1 ? ["create", at("db"), source] : cluster);
      first ??= address;
      const options = [`--pidfile=${at("pid")}`, `--unixctl=${at("ctl")}`, `--remote=punix:${at("sock")}`];
      this.run(`${name} ${key}`, ["ovsdb-server", `--log-file=${at("log")}`, ...options, at("db")]);
      await runCommand("ovsdb-client", ["wait", `unix:${at("sock")}`, DATABASE_OF[key], "connected"], 40_000);
    }
  }

  async startNorthd(member: string, { nb = this.sockets("nb"), sb = this.sockets("sb") } = {}): Promise<ChildProcess> {
    await this.stop(`${member} northd`);
    const env = ["env", `OVN_RUNDIR=${join(this.folder, member)}`];
    const options = ["--pidfile", `--log-file=${this.at(member, "ovn-northd.log")}`];
    const northd = this.run(`${member} northd`, [
      ...env,
      "ovn-northd",
      ...options,
      `--ovnnb-db=${nb}`,
      `--ovnsb-db=${sb}`,
    ]);
    const status = () => runCommand("ovs-appctl", ["-t", this.at(member, `ovn-northd.${northd.pid}.ctl`), "status"]);
    await waitFor(() => status().catch(() => undefined), { what: "ovn-northd" });
    return northd;
  }

  run(name: string, [program = "", ...args]: readonly string[]): ChildProcess {
    const child = startProcess(program, args, join(this.folder, `${name}.out`));
    this.#processes.set(name, child);
    return child;
  }

  async stop(name: string): Promise<void> {
    const child = this.#processes.get(name);
    this.#processes.delete(name);
    if (child?.kill("SIGKILL") === true) await once(child, "exit");
  }

  /** Returns the exit code and the notices of a command. */
  async judge(command: "status" | "doctor"): Promise<{ code: number; notices: Notice[] }> {
    const { code, out } = await this.ovnha(command, "--json", ...(command === "doctor" ? ["--samples", "1"] : []));
    return { code, notices: parsed(out)["notices"] as Notice[] };
  }

  /** Types the command of a notice. */
  async follow(notice: Notice | undefined): Promise<void> {
    const [program, ...args] = notice?.command.split(" ") ?? [];
    if (program !== "ovnha") return void execSync(notice?.command ?? "false", { stdio: "pipe" });
    const { code, out, err } = await run(...args, "--yes");
    if (code !== 0) throw new Error(`${notice?.command} ended with ${code}: ${out}${err}`);
  }

  /** Resolves once a new change has reached Southbound, and status has no notice. */
  async works(): Promise<void> {
    await this.nbctl("--wait=sb", "sync");
    await waitFor(async () => (await this.judge("status")).notices.length === 0, { what: "no notice" });
  }
}
