/** A site of OVN on hosts: members with sshd and Debian's units, two hypervisors with guests, and two operators' machines. */
import { randomInt } from "node:crypto";
import { cpSync, existsSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { S3Server } from "../s3.ts";
import { startBucket } from "./bucket.ts";
import { waitFor } from "../wait-for.ts";
import { ELECTION_TIMER_MS, insertChassis, markerOf, writeClusterFiles } from "./content.ts";
import { addGuestPorts, GUEST_PORTS, startHypervisor, startTraffic } from "./guests.ts";
import { Host } from "./host.ts";
import { type Hub, SCRIPTS, startHub } from "./hub.ts";
import { releaseFolder, whyNoLab } from "./machine.ts";
import { Operator } from "./operator.ts";
import { DATABASES, KEYS, type Key, Server } from "./server.ts";
import { addTlsListeners, installCertificates, TLS_FILES, tlsOptions } from "./tls.ts";
import { textOf } from "../processes.ts";

export type LabOptions = {
  /** Default: 3. Their names are m1, m2 and so on. */
  readonly members?: 3 | 5;
  /** Each has one port, besides those of the guests. At least 3. Default: 24. */
  readonly switches?: number;
  /** Clients and Raft use TLS and host names. Hosts that are added later get no certificate. */
  readonly hasTls?: boolean | undefined;
  /** Gets each line of the transcript at once. */
  readonly onLine?: ((line: string) => void) | undefined;
};

/** Each lab has a network of its own with these addresses, and no route to any other. */
export const NETWORK = "10.77.0";
/** The start of the names of the site's rows. */
export const SITE = "home";

export class Lab implements AsyncDisposable {
  /** A trial that replaces a master changes this list. */
  readonly members: Host[];
  /** Runs ovn-controller, the guest that pings, and the writer. It has no sshd, so ovnha cannot reset the controller. */
  readonly chassis: Host;
  /** Has the guest at the other end of the tunnel. */
  readonly secondChassis: Host;
  readonly operator: Operator;
  readonly colleague: Operator;
  /** The members of another site, once {@link otherSite} has started it. */
  readonly strangers: Host[] = [];
  readonly switches: number;
  readonly #hub: Hub;
  readonly #hasTls: boolean;
  readonly #hosts: Host[] = [];
  readonly #lines: string[] = [];
  readonly #onLine: LabOptions["onLine"];
  readonly #startMs = performance.now();
  #bucket: S3Server | undefined;

  constructor(hub: Hub, { members = 3, switches = 24, hasTls = false, onLine }: LabOptions) {
    this.#hub = hub;
    this.#hasTls = hasTls;
    this.#onLine = onLine;
    this.switches = switches;
    this.members = Array.from({ length: members }, (_none, index) => this.#host(`m${index + 1}`, index + 1, true));
    this.chassis = this.#host("chassis", 100, false);
    this.secondChassis = this.#host("chassis2", 103, false);
    this.operator = new Operator(this.#host("operator", 101, false), (text) => this.note(text));
    this.colleague = new Operator(this.#host("colleague", 102, false), (text) => this.note(text));
  }

  /** In Southbound, they are hv1 and hv2. */
  get hypervisors(): readonly Host[] {
    return [this.chassis, this.secondChassis];
  }

  /** All hosts except those of another site. */
  get siteHosts(): readonly Host[] {
    return this.#hosts.filter((host) => !this.strangers.includes(host));
  }

  /** What has happened so far, with all output of ovnha. */
  get transcript(): string {
    return this.#lines.join("\n");
  }

  /** The command that opens a shell on a host, without the host's name. */
  get enterCommand(): string {
    return `sh ${this.#hub.folder}${SCRIPTS}/enter.sh`;
  }

  note(text: string): void {
    const line = `${((performance.now() - this.#startMs) / 1_000).toFixed(1).padStart(5)} ${text}`;
    this.#lines.push(line);
    this.#onLine?.(line);
  }

  member(name: string): Host {
    const found = this.members.find((host) => host.name === name);
    if (found === undefined) throw new Error(`the lab has no member ${name}`);
    return found;
  }

  server(member: string, key: Key): Server {
    return new Server(this.member(member), key);
  }

  servers(key: Key, hosts: readonly Host[] = this.members): Server[] {
    return hosts.map((host) => new Server(host, key));
  }

  /** Whether a server answers with the site's content. */
  async hasContent(server: Server): Promise<boolean> {
    const { table, name } = markerOf(SITE, server.key);
    return (await server.select(table, ["name"], name)).length > 0;
  }

  /** Returns the leader that has the site's content, if there is one now. */
  async leader(key: Key): Promise<Server | undefined> {
    for (const server of this.servers(key)) {
      const row = await server.row();
      if (row?.leader && row.connected && (await this.hasContent(server))) return server;
    }
    return undefined;
  }

  /** Returns the names of the writer's rows that were acknowledged: by a cluster with the site's content, or by another. */
  acknowledged(by: "site" | "other" = "site"): string[] {
    return textOf(this.chassis.path("log/writes"))
      .split("\n")
      .flatMap((line) => (line.endsWith(` ${by}`) ? line.split(" ", 1) : []));
  }

  /** Waits until the writer has more acknowledgements. */
  async moreWrites(count = 1, by: "site" | "other" = "site"): Promise<void> {
    const wanted = this.acknowledged(by).length + count;
    await waitFor(() => this.acknowledged(by).length >= wanted, {
      what: `the writer's acknowledgements (${by})`,
      pauseMs,
    });
  }

  /** Waits until the servers of these hosts report that they are connected to a cluster. */
  async connected(hosts: readonly Host[] = this.members, keys: readonly Key[] = KEYS): Promise<void> {
    for (const server of keys.flatMap((key) => this.servers(key, hosts)))
      await waitFor(async () => (await server.row())?.connected, {
        what: `${server.key} on ${server.host.name} to be connected`,
        pauseMs,
      });
  }

  /** Gives the members, ovn-northd, the controllers and the writer the addresses of these hosts, as configuration management would. */
  async configure(members: readonly Host[] = this.members): Promise<void> {
    for (const host of members) writeStartOptions(host, members);
    const settings = {
      addresses: members.map(({ networkName }) => networkName),
      marker: markerOf(SITE, "nb").name,
      tls: this.#hasTls ? TLS_FILES : undefined,
    };
    const path = this.chassis.path("etc/writer.json");
    writeFileSync(`${path}.new`, JSON.stringify(settings));
    renameSync(`${path}.new`, path);
    for (const host of this.hypervisors.filter(({ isOn }) => isOn))
      await host.run("ovs-vsctl", "set", "open", ".", `external_ids:ovn-remote="${remotesOf(members, "sb")}"`);
  }

  /** Returns a new host with sshd and an empty disk. It is on, and is not in any site file. */
  async addHost(name: string): Promise<Host> {
    const host = this.#host(name, 10 + this.#hosts.length, true);
    await host.make();
    await host.wipe();
    await host.powerOn();
    return host;
  }

  /** Starts another healthy site of two members in the same network, once, and returns its hosts. */
  async otherSite(): Promise<readonly Host[]> {
    if (this.strangers.length > 0) return this.strangers;
    this.strangers.push(await this.addHost("x1"), await this.addHost("x2"));
    for (const key of KEYS) writeClusterFiles(this.servers(key, this.strangers), "other", this.switches);
    for (const host of this.strangers) writeStartOptions(host, this.strangers);
    await this.#startSite(this.strangers, "other");
    return this.strangers;
  }

  /** Starts an S3 server that every machine reaches, once. It ends with the lab. */
  async startBucket(): Promise<S3Server> {
    this.#bucket ??= await startBucket(this.#hub);
    return this.#bucket;
  }

  /** Copies the transcript, and the logs, disks and operators' files of all hosts. */
  copyTo(folder: string): void {
    const filter = (path: string): boolean =>
      !/\/(filler|vfs|backingFsBlockDev|lost\+found|[^/]*\.(sock|ctl))$/.test(path);
    for (const host of this.#hosts)
      for (const part of ["log", "var/lib/ovn", "root/.config", "root/.local"])
        if (existsSync(host.path(part)))
          cpSync(host.path(part), join(folder, host.name, part), { recursive: true, filter });
    writeFileSync(join(folder, "transcript.txt"), `${this.transcript}\n`);
  }

  /** Makes that copy in a new temporary directory, and returns a line that says where it is. */
  saveLogs(name: string): string {
    const folder = mkdtempSync(join(tmpdir(), `lab-${name}-`));
    this.copyTo(folder);
    return `logs and disks: ${folder}`;
  }

  async start(): Promise<void> {
    await Promise.all(this.#hosts.map((host) => host.make()));
    if (this.#hasTls) await installCertificates(this.#hosts, this.#hub.folder);
    await Promise.all(this.members.map((host) => host.wipe()));
    for (const key of KEYS) writeClusterFiles(this.servers(key), SITE, this.switches);
    await this.configure();
    await this.#startSite(this.members, SITE);
    await addGuestPorts(this.member("m1"), SITE);
    await this.chassis.connect(this.secondChassis);
    const southbound = remotesOf(this.members, "sb");
    await Promise.all(this.hypervisors.map((host, index) => startHypervisor(host, index + 1, southbound)));
    for (const port of GUEST_PORTS) {
      const isBound = async (): Promise<boolean> =>
        (await this.server("m1", "nb").select("Logical_Switch_Port", ["up"], port))[0]?.["up"] === true;
      await waitFor(isBound, { what: `ovn-controller to bind ${port}`, pauseMs });
    }
    await startTraffic(this.chassis);
    await this.moreWrites();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#hosts.map((host) => host.powerOff()));
    await this.#bucket?.[Symbol.asyncDispose]();
    await this.#hub.end();
  }

  /** The marker comes last, so a Southbound log that has it also has every datapath. */
  async #startSite(hosts: readonly Host[], site: string): Promise<void> {
    await Promise.all(hosts.map((host) => host.powerOn()));
    if (releaseFolder() !== undefined) await this.#startDatabases(bareMajorityOf(hosts));
    await this.#startDatabases(hosts);
    if (this.#hasTls) await addTlsListeners(this.member("m1"));
    // Before the first election, ovn-northd would pause for up to 8 s between its attempts.
    await Promise.all(hosts.map((host) => host.boot()));
    const { table, name } = markerOf(site, "sb");
    const [server] = this.servers("sb", hosts);
    const mark = async (): Promise<boolean> => {
      if (server === undefined || (await server.select("Datapath_Binding", ["_uuid"])).length < this.switches)
        return false;
      if ((await server.select(table, ["name"], name)).length === 0)
        await server.transact(insertChassis(name, `${NETWORK}.200`));
      return true;
    };
    await waitFor(mark, { what: "ovn-northd to fill Southbound", pauseMs });
  }

  async #startDatabases(hosts: readonly Host[]): Promise<void> {
    await Promise.all(hosts.map((host) => host.service("start", "ovn-nb-ovsdb", "ovn-sb-ovsdb")));
    await this.connected(hosts);
  }

  #host(name: string, number: number, hasSshd: boolean): Host {
    const host = new Host(this.#hub, name, `${NETWORK}.${number}`, hasSshd, this.#hasTls);
    this.#hosts.push(host);
    return host;
  }
}

/**
 * Returns the smallest majority of the hosts, at random, so that any host can become the first leader.
 * Some releases count a late pre-vote as a vote, and can elect two leaders (docs/evidence.md). In a bare majority no pre-vote is late,
 * because a candidate needs them all.
 */
function bareMajorityOf(hosts: readonly Host[]): Host[] {
  const first = randomInt(hosts.length);
  return [...hosts, ...hosts].slice(first, first + Math.floor(hosts.length / 2) + 1);
}

/** Many labs share few cores, so they ask seldom. */
export function pauseMs(): number {
  return 300;
}

export function remotesOf(hosts: readonly Host[], key: Key): string {
  return hosts.map((host) => host.remote(DATABASES[key].clientPort)).join(",");
}

/** As OVN's manual has it: without a file, the first member creates a cluster, and every other member joins the first. */
export function writeStartOptions(host: Host, members: readonly Host[]): void {
  const [first = host] = members;
  const options = KEYS.flatMap((key) => [
    `--db-${key}-addr=${host.address}`,
    `--db-${key}-cluster-local-addr=${host.networkName}`,
    `--db-${key}-election-timer=${ELECTION_TIMER_MS}`,
    ...(host.hasTls
      ? [`--db-${key}-cluster-local-proto=ssl`, `--db-${key}-cluster-remote-proto=ssl`, ...tlsOptions(`${key}-db`)]
      : [`--db-${key}-create-insecure-remote=yes`]),
    ...(host === first ? [] : [`--db-${key}-cluster-remote-addr=${first.networkName}`]),
    `--ovn-northd-${key}-db=${remotesOf(members, key)}`,
  ]);
  if (host.hasTls) options.push(...tlsOptions("northd"));
  writeFileSync(host.path("etc/default/ovn-central"), `OVN_CTL_OPTS="${options.join(" ")}"\n`);
}

/** Starts a healthy site. Any number of labs can run side by side. Check `canLab()` first. */
export async function startLab(options: LabOptions = {}): Promise<Lab> {
  const why = whyNoLab();
  if (why !== undefined) throw new Error(why);
  const lab = new Lab(await startHub(), options);
  try {
    await lab.start();
    return lab;
  } catch (error) {
    await using failed = lab;
    throw new Error(`the lab did not start; ${failed.saveLogs("start")}`, { cause: error });
  }
}
