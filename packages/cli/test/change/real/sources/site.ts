/** A site of real servers on loopback addresses, with an operator's directory, that can be put back before each restore. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { runCommand, waitFor } from "@ovnha/testkit";
import type { JudgedServer } from "@ovnha/testkit/judge";
import { emptyLoopback, type Loopback, type LoopbackServer, ovnhaProgram } from "@ovnha/testkit/loopback";
import { BOTH, type Form, type Key } from "./form.ts";
import { type Running, startShell } from "./shell.ts";

/** Longer than the limit that the judge gives to the tools themselves. */
const TOOL_MS = 90_000;

/** An S3 address for the site file, and the `AWS_*` variables that reach it. */
export type Offsite = { readonly address: string; readonly variables: Readonly<Record<string, string>> };

export class Site implements AsyncDisposable {
  readonly lab: Loopback;
  /** The operator's home and working directory. It has the inputs, the site file, the backups and ovnha's saved state. */
  readonly home: string;
  /** The environment of the operator's commands. M1, M2 and M3 are the members' directories, and M1_RAFT is m1's Northbound address. */
  readonly variables: Record<string, string>;
  readonly #offsite: Offsite | undefined;
  readonly #shells: Running[] = [];

  constructor(lab: Loopback, offsite: Offsite | undefined) {
    this.lab = lab;
    this.home = join(lab.folder, "home");
    this.#offsite = offsite;
    this.variables = {
      ...offsite?.variables,
      ...Object.fromEntries(lab.members.map((name) => [name.toUpperCase(), lab.server(name).host.home])),
      M1_RAFT: lab.server("m1", "nb").address,
      PATH: `${join(lab.folder, "bin")}${delimiter}${process.env["PATH"]}`,
      HOME: this.home,
      LC_ALL: "C.UTF-8",
      NO_COLOR: "1",
    };
  }

  /** Starts a script of the operator. */
  start(script: string): Running {
    const shell = startShell(script, this.home, this.variables);
    this.#shells.push(shell);
    return shell;
  }

  /** Returns the members' servers of one database, as the judge reaches them. */
  judged(key: Key): JudgedServer[] {
    return this.lab.servers(key).map(({ host, run, log }) => ({
      title: `${key} on ${host.name}`,
      key,
      socket: `${run}.sock`,
      log,
      run: (command, ...args) => runCommand(command, args, TOOL_MS),
    }));
  }

  /** Writes the site file to its default place. */
  describe(databases: readonly Key[]): void {
    const { members, ...rest } = JSON.parse(readFileSync(this.lab.path, "utf8"));
    const unused = Object.fromEntries(BOTH.filter((key) => !databases.includes(key)).map((key) => [key, false]));
    const site = {
      ...rest,
      members: members.map((member: object) => ({ ...member, ...unused })),
      backups: join(this.home, "backups"),
      offsite: this.#offsite?.address,
    };
    const path = join(this.home, ".config/ovnha/site.yaml");
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(site), { mode: 0o600 });
  }

  /** Starts the servers of these databases. Without files, m1 creates a cluster and the others join it. */
  async startServers(databases: readonly Key[]): Promise<void> {
    const servers = databases.flatMap((key) => this.lab.servers(key));
    for (const server of servers) await server.service("start");
    for (const server of servers)
      await waitFor(async () => (await server.row())?.connected, { what: `${server.remote} to be connected` });
  }

  /** Stops all servers, and saves the members' and the operator's files for {@link reset}. */
  async save(): Promise<void> {
    await this.#killServers();
    for (const directory of this.#changedDirectories()) await runCommand("cp", ["-a", directory, `${directory}.saved`]);
  }

  /** Brings the operator's files back with their exact times, empties the logs, and gives the members the state that a form names. */
  async reset(databases: readonly Key[], members: Form["members"] = "wiped"): Promise<void> {
    await this.#killServers();
    const hasFiles = members === "stopped" || members === "running";
    for (const directory of this.#changedDirectories()) {
      rmSync(directory, { recursive: true });
      if (hasFiles || directory === this.home) await runCommand("cp", ["-a", `${directory}.saved`, directory]);
      else mkdirSync(directory);
    }
    for (const { log } of this.#servers()) writeFileSync(log, "");
    this.describe(databases);
    if (members === "running" || members === "bootstrapped") await this.startServers(databases);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const shell of this.#shells) shell.signal("SIGKILL");
    await this.lab[Symbol.asyncDispose]();
  }

  #servers(): LoopbackServer[] {
    return BOTH.flatMap((key) => this.lab.servers(key));
  }

  #changedDirectories(): string[] {
    return [this.home, ...this.lab.servers("nb").map(({ file }) => dirname(file))];
  }

  async #killServers(): Promise<void> {
    await Promise.all(this.#servers().map((server) => server.kill()));
  }
}

/** Returns a site of three members without database files. */
export async function emptySite(offsite?: Offsite): Promise<Site> {
  const program = await ovnhaProgram();
  const site = new Site(await emptyLoopback(), offsite);
  const bin = join(site.lab.folder, "bin");
  mkdirSync(bin);
  writeFileSync(join(bin, "ovnha"), `#!/bin/sh\nexec "${process.execPath}" "${program}" "$@"\n`, { mode: 0o755 });
  site.describe(BOTH);
  mkdirSync(join(site.home, "backups"));
  return site;
}
